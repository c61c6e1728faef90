const NOTES_HERTZ = [784, 1047, 1568];
const NOTE_INTERVAL_SECONDS = 0.11;
const NOTE_SECONDS = 0.45;
const VIBRATION_MILLIS = [80, 60, 160];

let audio: AudioContext | undefined;

/**
 * Call this from a tap: browsers start an AudioContext only after a user gesture, and suspend it
 * again in the background (MDN, "Autoplay guide for media and Web Audio APIs").
 */
export function enableChime(): void {
  if (!('AudioContext' in window)) return;
  audio ??= new AudioContext();
  if (audio.state !== 'running') audio.resume().catch(() => undefined);
}

/** Plays three rising notes and vibrates, where the browser allows it. */
export function playChime(): void {
  if (audio === undefined) return;
  if ('vibrate' in navigator) navigator.vibrate(VIBRATION_MILLIS);
  // A suspended context would play the notes at the next tap, during another customer's sale.
  if (audio.state !== 'running') return;
  for (const [index, frequency] of NOTES_HERTZ.entries()) {
    const start = audio.currentTime + index * NOTE_INTERVAL_SECONDS;
    const volume = new GainNode(audio);
    volume.gain.setValueAtTime(0.4, start).exponentialRampToValueAtTime(0.01, start + NOTE_SECONDS);
    const note = new OscillatorNode(audio, { type: 'triangle', frequency });
    note.connect(volume).connect(audio.destination);
    note.start(start);
    note.stop(start + NOTE_SECONDS);
  }
}
