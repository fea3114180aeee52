using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Orchestrator.Manager.Raft.Core;

/// <summary>
/// Assertions that also run in the product. The core depends on nothing, so it has its own. A broken one stops the voter.
/// </summary>
internal static class RaftInvariant
{
    /// <param name="claim">The invariant, as a constant sentence.</param>
    /// <exception cref="InvalidOperationException">The invariant does not hold.</exception>
    internal static void Assert([DoesNotReturnIf(false)] bool holds, string claim, [CallerMemberName] string caller = "")
    {
        if (!holds)
            throw new InvalidOperationException($"invariant of Raft broken in {caller}: {claim}");
    }
}
