using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Orchestrator.Shared.Hosting;

/// <summary>Assertions that also run in the product: state whose invariant is broken must not be acted on.</summary>
public static class Invariant
{
    /// <param name="claim">The invariant, as a constant sentence.</param>
    /// <exception cref="InvalidOperationException">The invariant does not hold.</exception>
    public static void Assert([DoesNotReturnIf(false)] bool holds, string claim, [CallerMemberName] string caller = "")
    {
        if (!holds)
            throw new InvalidOperationException($"invariant broken in {caller}: {claim}");
    }
}
