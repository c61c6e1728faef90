/** Whether a card holds the organiser's money, and pays only at stalls; see `CardCode.java`. */
export const isCrewCard = (serial: string): boolean => serial.startsWith('80000000');
