namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// The feeds that are marked and ready, and the rate at which they are served. A message and the report that follows it cost far more than
/// a task in them. So under load nodes wait for their turn, and each message then carries everything that has gathered.
/// </summary>
internal sealed class SendQueue
{
    /// <summary>The rate of ordinary messages. As many are sent without delay after an idle second.</summary>
    internal const int MessagesPerSecond = 1000;

    /// <summary>This many urgent messages count as one ordinary message, and go ahead of it.</summary>
    private const int UrgentWeight = 4;

    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(1);

    /// <summary>A pause lasts at least this long, so that the loop does not wake for each message.</summary>
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(10);

    // A feed that becomes urgent is in both queues. Entries that are outdated are skipped.
    private readonly Queue<NodeFeed> urgent = [];
    private readonly Queue<NodeFeed> ordinary = [];
    private TimeSpan paidUntil;
    private int urgentInSuccession;

    /// <summary>The time from which more feeds are served; null if none waits.</summary>
    internal TimeSpan? WakeAt => urgent.Count + ordinary.Count == 0 ? null : paidUntil - Burst + MinPause;

    internal void Add(NodeFeed feed) => (feed.IsUrgent ? urgent : ordinary).Enqueue(feed);

    /// <summary>Null if no feed waits, or if the rate allows no message now.</summary>
    internal NodeFeed? Take(TimeSpan now)
    {
        while (paidUntil - now < Burst && urgent.Count + ordinary.Count > 0)
        {
            var takesUrgent = urgent.Count > 0 && (ordinary.Count == 0 || urgentInSuccession < UrgentWeight);
            urgentInSuccession = takesUrgent ? urgentInSuccession + 1 : 0;
            var feed = (takesUrgent ? urgent : ordinary).Dequeue();
            if (!feed.IsReady || !feed.IsMarked || feed.Node.Feed != feed)
                continue;
            paidUntil = (paidUntil > now ? paidUntil : now) + (Burst / MessagesPerSecond / (feed.IsUrgent ? UrgentWeight : 1));
            return feed;
        }

        return null;
    }
}
