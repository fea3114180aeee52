namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>One copy ahead of a move.</summary>
internal readonly record struct CopyPass(long SentBytes, TimeSpan Duration);

/// <summary>Decides when the copies ahead of a move have done what they can, so that the tasks may stop.</summary>
internal static class CatchUpPlan
{
    /// <summary>For a volume that never settles.</summary>
    internal const int MaxPasses = 10;

    /// <summary>Few writes happen during a pass that is as short as this.</summary>
    private static readonly TimeSpan ShortPass = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// A pass sends the writes of the time that the pass before it took. So the rest only shrinks while the passes get shorter, and they
    /// cannot get shorter than the look at all files.
    /// </summary>
    internal static bool IsCaughtUp(IReadOnlyList<CopyPass> passes) => passes.Count >= MaxPasses || passes switch
    {
        [.., var last] when last.Duration <= ShortPass || last.SentBytes == 0 => true,
        [.., var before, var last] => last.Duration > before.Duration * 0.75,
        _ => false,
    };
}
