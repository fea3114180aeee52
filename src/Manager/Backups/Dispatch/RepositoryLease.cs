using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Backups.Dispatch;

/// <summary>The holder of the right to create repositories for backups. It is needed for seconds, so it is not replicated.</summary>
internal sealed class RepositoryLease
{
    /// <summary>Frees the lock of a node that has died while it held it.</summary>
    internal static readonly TimeSpan Duration = TimeSpan.FromMinutes(2);

    private readonly Lock guard = new();
    private (string Holder, TimeSpan Until)? held;

    /// <summary>Returns whether the caller holds the lock now.</summary>
    internal bool Apply(RepositoryLockRequest request, TimeSpan now)
    {
        lock (guard)
        {
            if (held is { } other && other.Holder != request.Holder && other.Until > now)
                return false;
            held = request.IsRelease ? null : (request.Holder, now + Duration);
            return !request.IsRelease;
        }
    }
}
