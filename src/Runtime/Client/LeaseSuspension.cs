using System.Globalization;
using System.Text;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Runtime.Client;

/// <summary>
/// Keeps the leases of volumes from the shim while the cluster has promised not to fail them over, so that no container is frozen.
/// Thread-safe.
/// </summary>
/// <param name="path">A file for the next daemon. It must end with a reboot, as the containers do.</param>
/// <param name="send">Gives a lease to the shim, and returns the one in force.</param>
public sealed class LeaseSuspension(string path, Func<ContainerLease, Task<ContainerLease>> send)
{
    private readonly AsyncLock changeLock = new();
    private readonly Dictionary<string, ContainerLease> leases = new(StringComparer.Ordinal);

    /// <summary>The promise that is in force; null: the shim has the leases. Another thread may read an earlier value.</summary>
    public DateTimeOffset? Since { get; private set; } =
        File.Exists(path) && DateTimeOffset.TryParse(File.ReadAllText(path), CultureInfo.InvariantCulture, out var since) ? since : null;

    public Task<ContainerLease> SetAsync(ContainerLease lease) => WithLockAsync(async () =>
    {
        if (lease.Until is null)
            leases.Remove(lease.Volume);
        else
            leases[lease.Volume] = lease;
        if (Since is null)
            return await send(lease);
        await send(lease with { Until = null });
        return lease;
    });

    /// <summary>The file comes first: a daemon that does not find it takes the promise back at once.</summary>
    public Task SuspendAsync(DateTimeOffset promise) => WithLockAsync(async () =>
    {
        AtomicFile.ReplaceUnsynced(path, Encoding.ASCII.GetBytes(promise.ToString("O", CultureInfo.InvariantCulture)));
        Since = promise;
        foreach (var lease in leases.Values)
            await send(lease with { Until = null });
        return true;
    });

    /// <summary>Gives the leases back to the shim, unless that of one of the volumes would end before this boot time.</summary>
    public Task<bool> TryResumeAsync(IEnumerable<string> volumes, TimeSpan minUntil) => WithLockAsync(async () =>
    {
        if (!volumes.All(name => leases.GetValueOrDefault(name)?.Until >= minUntil))
            return false;
        foreach (var lease in leases.Values)
            await send(lease);
        File.Delete(path);
        Since = null;
        return true;
    });

    private async Task<T> WithLockAsync<T>(Func<Task<T>> step)
    {
        using var heldLock = await changeLock.AcquireAsync(CancellationToken.None);
        return await step();
    }
}
