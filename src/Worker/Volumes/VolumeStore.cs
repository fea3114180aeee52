using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Volumes.Drivers;
using Orchestrator.Worker.Volumes.Plan;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.Volumes;

/// <summary>Options of the volume store.</summary>
public sealed record VolumeStoreOptions
{
    /// <summary><c>DATA-ROOT/volumes</c>.</summary>
    public required string Root { get; init; }

    public required TimeProvider Time { get; init; }
    public required ILogger<VolumeStore> Log { get; init; }
    public Action<VolumeEvent> OnEvent { get; init; } = _ => { };

    /// <summary>Runs the operations on volumes.</summary>
    internal TaskScheduler Scheduler { get; init; } = TaskScheduler.Default;

    /// <summary>The plugins that can make volumes.</summary>
    internal PluginHost Plugins { get; init; } = PluginHost.None;

    /// <summary>Null: copies do not wait for the clean-up.</summary>
    internal SpaceRequests? Space { get; init; }

    /// <summary>The space for the records of owned volumes on a full disk; null: there is none.</summary>
    internal RecordReserve? Reserve { get; init; }
}

/// <summary>The volumes of this host and the containers that use them.</summary>
public sealed partial class VolumeStore(VolumeStoreOptions options)
{
    /// <summary>The label that marks a volume as anonymous in Docker.</summary>
    internal const string AnonymousLabel = "com.docker.volume.anonymous";

    private readonly Lock guard = new();
    private readonly Dictionary<string, VolumeEntry> entries = new(StringComparer.Ordinal);
    private readonly VolumePins pins = new(options.Root);
    private readonly LocalDriver local = new();
    private readonly PluginDriver plugins = new(options.Plugins, options.Log);
    private readonly PluginVolumeLister others = new(options.Plugins);
    private long eventCount;

    /// <summary>Signalled whenever <see cref="EventCount"/> has grown.</summary>
    internal AsyncSignal Changed { get; } = new();

    internal long EventCount => Interlocked.Read(ref eventCount);

    /// <summary>A name for a volume that the user did not name.</summary>
    internal static string GenerateName() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32));

    /// <summary>The directory of a local volume, whether it exists or not.</summary>
    internal string MountpointOf(string name) => FolderOf(name).Data;

    /// <summary>
    /// Takes over the volumes on the disk, removes those whose creation or removal was interrupted, and unmounts devices that no running
    /// container uses. Call it once, before anything else.
    /// </summary>
    internal void Recover(IReadOnlyList<RecoveredVolumeUser> found)
    {
        var recovery = new VolumeRecovery(options.Root, options.Log);
        foreach (var entry in recovery.Run())
            entries.Add(entry.Volume!.Name, entry);
        foreach (var user in found)
        {
            foreach (var name in user.Volumes)
            {
                // A missing volume is created again when the container starts.
                if (!entries.TryGetValue(name, out var entry))
                    entries.Add(name, entry = new VolumeEntry(FolderOf(name)));
                entry.Users.Add(user.Id);
                if (user.Running)
                    entry.Mounted.Add(user.Id);
            }
        }

        foreach (var entry in entries.Values.Where(
            e => e.Volume is { IsLocal: true } && e.Mounted.Count == 0 && DeviceMountPlan.FromOptions(e.Volume.Options) is not null))
            recovery.UnmountLeftover(entry.Folder.Data);
        foreach (var entry in entries.Where(e => !e.Value.Mounted.Contains(SharePaths.ServerId(e.Key))).Select(e => e.Value))
            BrickGuard.Lift(entry.Folder.Data);
        foreach (var entry in entries.Values.Where(e => e.Volume is { IsLocal: false }))
        {
            PluginDriver.Recover(entry);
            if (entry.StaleMounts.Count > 0)
                // The volume's next operation waits for it; the plugin may be a container that is about to start.
                _ = entry.Enqueue(() => EndMountsAsync(entry), options.Scheduler);
        }
    }

    /// <summary>Creates a volume. Returns the existing volume of that name if there is one, unless its options differ.</summary>
    /// <exception cref="VolumeException">The request is invalid, or a volume of that name has other options.</exception>
    internal Task<VolumeView> CreateAsync(VolumeCreateRequest request, CancellationToken stop)
    {
        var problems = new List<Problem>();
        VolumeRequestPlan.Check(request, problems);
        if (problems.Count > 0)
            throw VolumeException.Invalid(problems);
        if (request.Name.Length == 0)
        {
            request = request with
            {
                Name = GenerateName(),
                Labels = new Dictionary<string, string>(request.Labels, StringComparer.Ordinal) { [AnonymousLabel] = "" },
            };
        }

        return DoAsync(request.Name, async entry =>
        {
            await EnsureAsync(entry, request);
            lock (guard)
                return View(entry);
        }, stop);
    }

    /// <summary>
    /// As <see cref="CreateAsync"/>, and registers a container as the volume's user. Returns whether the volume was created.
    /// </summary>
    internal Task<bool> HoldAsync(VolumeCreateRequest request, string user, CancellationToken stop) => DoAsync(request.Name, async entry =>
    {
        var changesDevice = entry.Volume is { } there && VolumeRequestPlan.ChangesDevice(request, there); // when the container starts
        var made = !changesDevice && !IsWithheld(request.Name) && await EnsureAsync(entry, request);
        lock (guard)
            entry.Users.Add(user);
        return made;
    }, stop);

    /// <summary>Ends a container's use of these volumes.</summary>
    internal async Task ReleaseAsync(IEnumerable<string> names, string user)
    {
        foreach (var name in names)
        {
            await DoAsync(name, async entry =>
            {
                await UnmountAsync(entry, user, null);
                lock (guard)
                    return entry.Users.Remove(user);
            }, CancellationToken.None);
        }
    }

    /// <summary>
    /// Mounts the volume for a container and returns the directory to bind. If the volume has a device, the first container's use mounts
    /// it.
    /// </summary>
    /// <param name="use">Where the container mounts the volume, for the event; null: no event is published.</param>
    /// <param name="fill">Copies the image's content into a directory, for a device that is empty; null: nothing is copied.</param>
    /// <exception cref="VolumeException">The volume does not exist, or the kernel refused the mount.</exception>
    internal Task<string> MountAsync(string name, string user, VolumeUse? use, Func<string, bool>? fill) => DoAsync(name, async entry =>
    {
        var volume = await AdmitAsync(entry, name, user, use, fill);
        if (use?.Request is { } request && VolumeRequestPlan.ChangesDevice(request, volume))
        {
            // Running containers keep the former device through their own binds, so an update can replace them one by one.
            VolumeException.Guard($"unmount volume {name}", () => VolumeDevice.Unmount(entry.Folder.Data));
            Save(entry, volume = volume with { Options = request.DriverOpts });
        }

        var path = await DriverOf(volume).MountAsync(entry, user, fill);
        if (use is not null)
            Publish("mount", volume, ("container", user), ("destination", use.Destination), ("read/write", use.ReadOnly ? "false" : "true"),
                ("propagation", ""));
        return path;
    }, CancellationToken.None);

    /// <summary>Ends a container's mount of the volume. The volume's device is unmounted after the last one.</summary>
    internal Task UnmountAsync(string name, string user, VolumeUse? use) => DoAsync(name, async entry =>
    {
        await UnmountAsync(entry, user, use);
        return true;
    }, CancellationToken.None);

    /// <summary>Copies image content into an empty volume: everything or, when that fails, nothing.</summary>
    /// <param name="fill">Copies into the directory that it receives; returns false if there was nothing to copy.</param>
    internal Task FillAsync(string name, Func<string, bool> fill) => DoAsync(name, async entry =>
    {
        // A volume with a device, or of a plugin, is filled when it is mounted (MountAsync).
        var isServed = entry.Mounted.Contains(SharePaths.ServerId(name));
        if (entry.Volume is { IsDirectory: true } && !IsWithheld(name) && !isServed && entry.Folder.IsEmpty)
            VolumeException.Guard($"fill volume {name}", () => entry.Folder.Fill(fill));
        return await Task.FromResult(true);
    }, CancellationToken.None);

    /// <summary>Mounts a subpath of the volume at a path that only root can change.</summary>
    /// <param name="directory">The volume's directory, from <see cref="MountAsync"/>.</param>
    /// <exception cref="VolumeException">The volume has no such subpath.</exception>
    internal string Pin(string name, string directory, string subpath, string user, int number) =>
        pins.Pin(name, directory, subpath, $"{user}-{number}");

    /// <summary>Removes the pin. Containers that have mounted it keep their mount.</summary>
    internal static void Unpin(string pin) => VolumePins.Unpin(pin);

    /// <exception cref="VolumeException">The volume does not exist, or a container uses it.</exception>
    internal Task RemoveAsync(RemovalOrder order, CancellationToken stop) => DoAsync(order.Name, async entry =>
    {
        if (entry.Volume is null && !await AdoptAsync(entry, order.Name))
            throw VolumeException.NotFound(order.Name);
        if (await RemoveAsync(entry, order) is { Count: > 0 } users)
            throw new VolumeException(VolumeFault.Conflict, $"remove {order.Name}: volume is in use - [{string.Join(", ", users)}]");
        return true;
    }, stop);

    /// <summary>Forgets a volume whose plugin cannot remove it. Does nothing for a local one.</summary>
    internal Task ForgetAsync(string name, CancellationToken stop) => DoAsync(name, async entry =>
    {
        if (entry is not { Volume: { IsLocal: false } volume, Users.Count: 0 })
            return false;
        Forget(entry, volume);
        return await Task.FromResult(true);
    }, stop);

    /// <summary>Removes the volume if it exists and no container uses it. Returns whether it was removed.</summary>
    internal Task<bool> RemoveUnusedAsync(RemovalOrder order, CancellationToken stop) =>
        DoAsync(order.Name, async entry => entry.Volume is not null && (await RemoveAsync(entry, order)).Count == 0, stop);

    /// <summary>The same for an anonymous volume that goes with its container. That order does not cover the cluster's data.</summary>
    internal Task<bool> RemoveUnusedAsync(string anonymous, CancellationToken stop) => DoAsync(
        anonymous, async entry => entry.Volume is { Owner: null, Kept: null } && (await RemoveAsync(entry, new(anonymous))).Count == 0,
        stop);

    /// <summary>Every volume that this host knows, by name: without those that only a plugin knows.</summary>
    internal IReadOnlyList<VolumeView> List() => List(_ => true);

    /// <summary>The names of the drivers that this host has now.</summary>
    internal async Task<IReadOnlyList<string>> DriversAsync(CancellationToken stop) =>
        [VolumeRequestPlan.Local, .. (await options.Plugins.ListAsync(VolumePlugin.Kind, stop)).Select(p => p.Name)];

    /// <summary>Every volume, with what the plugins say about theirs.</summary>
    internal async Task<(IReadOnlyList<VolumeView> Volumes, IReadOnlyList<string> Warnings)> ListAllAsync(CancellationToken stop)
    {
        var (responses, warnings) = await others.AskAsync(stop);
        return (VolumeListPlan.Build(List(), responses), warnings);
    }

    /// <summary>As <see cref="Find"/>, and asks the plugins. Null when there is no such volume.</summary>
    internal async Task<VolumeView?> FindAsync(string name, CancellationToken stop) =>
        Find(name) is { Volume.IsLocal: true } view ? view : (await ListAllAsync(stop)).Volumes.FirstOrDefault(v => v.Volume.Name == name);

    /// <summary>Null when this host does not know such a volume.</summary>
    internal VolumeView? Find(string name)
    {
        lock (guard)
            return entries.GetValueOrDefault(name) is { Volume: not null } entry ? View(entry) : null;
    }

    /// <summary>Bytes in a volume's directory.</summary>
    internal Task<long> SizeAsync(string name, CancellationToken stop) => Task.Run(() => TreeSize.Measure(MountpointOf(name), stop), stop);

    private VolumeView View(VolumeEntry entry) => new(
        entry.Volume!,
        entry.Volume!.IsLocal ? entry.Folder.Data : entry.Mountpoint,
        [.. entry.Users.Order(StringComparer.Ordinal)]);

    private IVolumeDriver DriverOf(StoredVolume volume) => volume.IsLocal ? local : plugins;

    internal VolumeFolder FolderOf(string name) => new(options.Root, name);

    /// <summary>
    /// Creates the volume if it does not exist, and returns whether it did so. Runs within one of the volume's operations.
    /// </summary>
    private async Task<bool> EnsureAsync(VolumeEntry entry, VolumeCreateRequest request)
    {
        // Another host or program may have removed a plugin's volume. Its record must not keep the name or the former options.
        if (entry is { Volume: { IsLocal: false } known, Users.Count: 0 } && request.Driver.Length > 0 && await plugins.IsGoneAsync(known))
            Forget(entry, known);
        if (entry.Volume is null && request.Driver.Length == 0 && !request.Labels.ContainsKey(AnonymousLabel)
            && await AdoptAsync(entry, request.Name))
            return false;
        if (entry.Volume is { } there)
        {
            // As in Docker, the labels of an existing volume do not change.
            if (VolumeRequestPlan.Conflict(request, there) is { } conflict)
                throw new VolumeException(VolumeFault.Conflict, conflict);
            if (!there.IsLocal)
                await plugins.EnsureAsync(there); // another host may have removed it
            return false;
        }

        var volume = new StoredVolume
        {
            Name = request.Name, Created = options.Time.GetUtcNow(), Labels = request.Labels, Options = request.DriverOpts,
            Driver = request.Driver.Length > 0 ? request.Driver : VolumeRequestPlan.Local,
        };
        await KeepAsync(entry, volume);
        Publish("create", volume);
        return true;
    }

    /// <summary>Records a volume that only a plugin knows. Returns whether there is one.</summary>
    private async Task<bool> AdoptAsync(VolumeEntry entry, string name)
    {
        // A plugin may accept any name, but here the name becomes a folder's.
        if (!VolumeRequestPlan.IsName(name) || await others.FindAsync(name) is not { } volume)
            return false;
        await KeepAsync(entry, volume);
        return true;
    }

    /// <summary>The data of a plugin's volume is not in its folder.</summary>
    private void Forget(VolumeEntry entry, StoredVolume volume)
    {
        VolumeException.Guard($"remove volume {volume.Name}", () => entry.Folder.Delete(new NoWrites(volume.Name)));
        lock (guard)
            entry.Volume = null;
        Publish("destroy", volume);
    }

    private async Task KeepAsync(VolumeEntry entry, StoredVolume volume)
    {
        volume = await DriverOf(volume).CreateAsync(entry.Folder, volume);
        lock (guard)
            entry.Volume = volume;
    }

    /// <summary>Runs within one of the volume's operations.</summary>
    private async Task UnmountAsync(VolumeEntry entry, string user, VolumeUse? use)
    {
        if (entry.Volume is not { } volume)
        {
            entry.Mounted.Remove(user);
            return;
        }

        if (!entry.Mounted.Contains(user))
            return;
        await DriverOf(volume).UnmountAsync(entry, user);
        if (use is not null)
            Publish("unmount", volume, ("container", user));
    }

    private async Task<bool> EndMountsAsync(VolumeEntry entry)
    {
        try
        {
            await plugins.EndMountsAsync(entry);
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            options.Log.VolumeWorkFailed(e, entry.Volume?.Name ?? "", "ending mounts of containers that no longer run");
        }

        return true;
    }

    private Task<T> DoAsync<T>(string name, Func<VolumeEntry, Task<T>> work, CancellationToken stop)
    {
        VolumeEntry entry;
        lock (guard)
        {
            if (!entries.TryGetValue(name, out entry!))
                entries.Add(name, entry = new VolumeEntry(FolderOf(name)));
            entry.Pending++;
            return entry.Enqueue(RunAsync, options.Scheduler).WaitAsync(stop);
        }

        async Task<T> RunAsync()
        {
            try
            {
                return await work(entry);
            }
            finally
            {
                Done();
            }
        }

        void Done()
        {
            lock (guard)
            {
                if (--entry.Pending == 0 && entry is { Volume: null, Users.Count: 0 })
                    entries.Remove(name);
            }
        }
    }

    private void Publish(string action, StoredVolume volume, params ReadOnlySpan<(string Key, string Value)> more)
    {
        var attributes = new Dictionary<string, string>(StringComparer.Ordinal) { ["driver"] = volume.Driver };
        foreach (var (key, value) in more)
            attributes[key] = value;
        options.OnEvent(new VolumeEvent(action, volume.Name, attributes));
        Interlocked.Increment(ref eventCount);
        Changed.NotifyAll();
    }
}
