import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Button, Icon, Notice } from '../common/index.js';
import { type Authority, readAuthorities, setRunning } from './api.js';
import { useText } from './text.js';

const POLL_MILLIS = 400;

interface Member extends Authority {
  /** Whether its count of votes has risen since the till showed its last code. */
  readonly hasVoted: boolean;
}

function updated(old: Member | undefined, now: Authority): Member {
  // An authority that does not answer keeps its count, and a stopped one starts again at 0.
  const votes = now.state === 'waiting' ? (old?.votes ?? 0) : now.votes;
  return { ...now, votes, hasVoted: old !== undefined && (old.hasVoted || votes > old.votes) };
}

/** The authorities, their votes for the last of the till's `sales`, and their switches. */
export function CommitteePanel({ sales }: { sales: number }): VNode {
  const t = useText();
  const [members, setMembers] = useState<readonly Member[] | undefined>([]);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout>;
    async function poll(): Promise<void> {
      const now = await readAuthorities();
      setMembers((old) => now?.map((each, index) => updated(old?.[index], each)));
      timer = setTimeout(() => void poll(), POLL_MILLIS);
    }
    void poll();
    return () => clearTimeout(timer);
  }, []);
  useEffect(() => setMembers((old) => old?.map((each) => ({ ...each, hasVoted: false }))), [sales]);

  if (!members) return <Notice kind="error">{t.unreachable}</Notice>;
  const size = members.length;
  const quorum = Math.floor((2 * size) / 3) + 1;
  const voting = members.filter(({ state }) => state === 'voting').length;
  const running = members.filter(({ state }) => state !== 'stopped').length;
  const votes = sales > 0 ? members.filter(({ hasVoted }) => hasVoted).length : 0;
  const [tone, headline, advice] =
    voting < quorum
      ? ['error', t.noQuorum, running < quorum ? t.noQuorumHelp(voting, quorum) : t.starting]
      : votes >= quorum
        ? ['success', t.votes(votes, size), voting === size ? t.stopOne : t.stopAnother]
        : ['info', t.committee, voting === size ? t.rule(quorum, size) : t.stillWorks(voting)];

  return (
    <section class="demo-committee" aria-label={t.committee}>
      <div class={`demo-verdict tone-${tone}`} role="status" hidden={size === 0}>
        <h2>{headline}</h2>
        <p>{advice}</p>
      </div>
      {members.map(({ state, hasVoted }, index) => {
        const shown = state === 'voting' && hasVoted && sales > 0 ? 'voted' : state;
        const icon = (
          { voting: 'shield', voted: 'check', waiting: 'clock', stopped: 'close' } as const
        )[shown];
        return (
          <div
            class={`demo-authority demo-${shown}`}
            key={index}
            role="group"
            aria-label={t.authority(index + 1)}
          >
            <span class="demo-mark" key={shown}>
              <Icon name={icon} />
            </span>
            <p>
              <b>{t.authority(index + 1)}</b>
              {t[shown]}
            </p>
            <Button
              kind={state === 'stopped' ? 'primary' : 'secondary'}
              onClick={() => setRunning(index, state === 'stopped')}
            >
              {state === 'stopped' ? t.start : t.stop}
            </Button>
          </div>
        );
      })}
    </section>
  );
}
