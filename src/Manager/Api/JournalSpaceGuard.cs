using System.Globalization;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Refuses users' changes while the journal's disk is almost full. The user gets an error at once, nothing is done later, and the cluster's
/// own log entries still have space. Removals may use more of the remaining space.
/// </summary>
/// <param name="free">Returns the bytes that are free for any user.</param>
/// <param name="rest">Returns the bytes that are free for root: file systems reserve some space.</param>
public sealed class JournalSpaceGuard(string directory, Func<long> free, Func<long> rest)
{
    /// <summary>Enough for some hundred entries and for a write-ahead log that has reached the size at which it is checkpointed.</summary>
    internal const long MinFreeBytes = 8 << 20;

    internal const long MinFreeBytesForRemovals = 512 << 10;

    /// <exception cref="ApiException">507: there is not enough space.</exception>
    internal void RequireSpace(Command command)
    {
        var left = free();
        if (left >= MinFreeBytes || (Removes(command) && rest() >= MinFreeBytesForRemovals))
            return;
        throw new ApiException(
            507,
            string.Create(
                CultureInfo.InvariantCulture,
                $"No space left on device: {left >> 10} KiB are free for the journal in {directory}, and it keeps {MinFreeBytes >> 20} MiB for the cluster's own work. Nothing was changed. Free some space there (orch system df, orch system prune)"));
    }

    private static bool Removes(Command command) =>
        command is RemoveStack or RemoveService or RemoveNetwork or RemoveSecret or RemoveConfig or RemoveNode or LeaveNode;
}
