using Microsoft.Win32.SafeHandles;
using Orchestrator.Lab;
using Orchestrator.Linux;

namespace Orchestrator.Server.Lab;

internal sealed partial class LabController
{
    /// <summary>
    /// Removes the lab, whatever state it is in. Hosts that are missing in the state file are found by their cgroups. Waits until the
    /// kernel has removed the namespaces. Returns what could not be removed, each with its reason.
    /// </summary>
    internal async Task<IReadOnlyList<string>> TakeDownAsync(CancellationToken stop)
    {
        var known = file.Current is { } state ? state.Hosts.Select(h => h.Name) : [];
        var left = new List<string>();
        var inside = LabNamespaces.Inside(Namespaces());
        var networks = (file.Current?.Hosts ?? []).Select(Network).OfType<SafeFileHandle>().ToList();
        var hosts = known.Concat(groups.Children()).Where(h => h != LabPaths.Switch).Distinct(StringComparer.Ordinal);
        foreach (var refusals in await Task.WhenAll(hosts.Select(h => groups.ForHost(h).RemoveAsync(stop))))
            left.AddRange(refusals);
        foreach (var ns in networks)
        {
            using (ns)
                await LabHost.DestroyConnectionsAsync(ns);
        }

        // The kernel removes a host's network namespace some time after its last process has ended, and the host's port at the switch with
        // it.
        if (file.Current?.Switch?.Process.IsAlive == true)
            await UnpluggedAsync(stop);
        left.AddRange(await groups.RemoveAsync(stop));
        left.AddRange(await LabNamespaces.EmptyAsync(Namespaces(), inside, shell.Time, stop));
        if (left.Count > 0)
            return left;
        foreach (var point in Mounts.Below(paths.Folder))
            Mounts.Unmount(point);
        if (Directory.Exists(paths.Folder))
            FileTree.Delete(paths.Folder);
        file.DeleteLockFile();
        if (Directory.Exists(paths.Root) && !Directory.EnumerateFileSystemEntries(paths.Root).Any())
            Directory.Delete(paths.Root);
        return [];
    }

    private IEnumerable<(string Host, string Namespace)> Namespaces() => file.Current is not { } state ? [] :
        state.Hosts.Select(h => (h.Name, h.Holder)).Append((LabPaths.Switch, state.Switch))
            .SelectMany(h => (h.Item2?.Namespaces ?? []).Select(ns => (h.Item1, ns)));

    /// <summary>
    /// Waits until the hosts' ports at the switch are gone, but not for ever: a process that is still in a namespace is reported later.
    /// Without such a process, the kernel removes the namespace after some minutes, when the last connection has timed out.
    /// </summary>
    private async Task UnpluggedAsync(CancellationToken stop)
    {
        var began = shell.Time.GetTimestamp();
        IReadOnlyList<string> ports = [];
        do
        {
            if (ports.Count > 0)
                await Task.Delay(TimeSpan.FromMilliseconds(5), shell.Time, stop);
            await OnSwitchAsync(async lan => ports = await lan.PortsAsync());
        }
        while (ports.Count > 0 && shell.Time.GetElapsedTime(began) < Timeout);
        foreach (var port in ports)
            await OnSwitchAsync(lan => lan.UnplugAsync(port));
    }
}
