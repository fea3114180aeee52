using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>Keeps the list of the volumes without an owner for the node's description.</summary>
internal sealed class VolumeInventory
{
    /// <summary>Files appear without an event: in a container that still runs, or put into the volume's folder by hand.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>Bounds the readings while many containers start.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(20);

    private readonly VolumeStore store;
    private readonly Func<string, string?> serviceOf;
    private readonly TimeProvider time;
    private volatile NodeVolumes? current;

    internal VolumeInventory(VolumeStore store, ContainerHost containers, TimeProvider time)
        : this(store, id => containers.TryFind(id)?.Container.Config.Labels.GetValueOrDefault(TaskLabels.ServiceId), time)
    {
    }

    /// <param name="serviceOf">Returns the id of a container's service; null: it is not a task's.</param>
    internal VolumeInventory(VolumeStore store, Func<string, string?> serviceOf, TimeProvider time)
    {
        (this.store, this.serviceOf, this.time) = (store, serviceOf, time);
        Refresh();
    }

    /// <summary>The same object while nothing has changed; null: there are no such volumes.</summary>
    internal NodeVolumes? Current => current;

    /// <summary>Reads the volumes until cancelled. A deploy may follow a change at once, so that does not wait for a heartbeat.</summary>
    internal async Task WatchAsync(Action changed, CancellationToken stop)
    {
        while (true)
        {
            var seen = store.EventCount;
            if (Refresh())
                changed();
            await Task.Delay(MinInterval, time, stop);
            await store.Changed.UntilAsync(() => store.EventCount != seen, store.HasVolumes ? PollInterval : null, time, stop);
        }
    }

    /// <summary>Returns whether <see cref="Current"/> has changed.</summary>
    internal bool Refresh()
    {
        var all = store.List(MayBeListed);
        var volumes = all.Where(view => view.Volume.IsDirectory).ToList();
        var plain = volumes.Where(view => !view.IsAnonymous).Select(Describe)
            .OrderByDescending(volume => (volume.HasFiles, volume.CreatedAt)).Take(NodeVolumes.MaxPlain).ToList();
        var users = volumes.Where(view => view.IsAnonymous).SelectMany(view => view.Users).Select(serviceOf).OfType<string>()
            .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
        var devices = all.Where(view => view is { IsAnonymous: false, Volume: { IsLocal: true, IsDirectory: false } })
            .Select(view => view.Volume.Name).Order(StringComparer.Ordinal).ToList();
        var known = current ?? new();
        if (plain.SequenceEqual(known.Plain) && users.SequenceEqual(known.AnonymousUsers) && devices.SequenceEqual(known.Devices))
            return false;
        current = plain.Count + users.Count + devices.Count == 0
            ? null
            : new() { Plain = plain, AnonymousUsers = users, Devices = devices };
        return true;
    }

    private static bool MayBeListed(StoredVolume volume) => volume is { IsDirectory: false } or { Owner: null, Kept: null };

    private static PlainVolume Describe(VolumeView view) => new()
    {
        Name = view.Volume.Name, CreatedAt = view.Volume.Created, FormerOwner = view.Volume.FormerOwner?.Id,
        HasFiles = HasFiles(view.Mountpoint),
    };

    private static bool HasFiles(string folder)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries(folder).Any();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is not DirectoryNotFoundException; // a folder that cannot be read must not pass for an empty one
        }
    }
}
