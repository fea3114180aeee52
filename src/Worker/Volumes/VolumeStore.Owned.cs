using System.Collections.Concurrent;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Worker.Volumes;

/// <summary>The operations on volumes that the cluster owns. Each takes effect with one rename.</summary>
public sealed partial class VolumeStore
{
    /// <summary>By the volume's name. It need not exist on this host.</summary>
    internal ConcurrentDictionary<string, IVolumeGuard> Guards { get; } = new(StringComparer.Ordinal);

    /// <summary>The daemon sets it before it serves a request, because the store is made before the node's membership is.</summary>
    public OnlyCopyCheck OnlyCopies { get; set; } = (_, _) => Task.FromResult<IReadOnlyList<string>?>(null);

    /// <summary>Confirms only the source of a move. The volume agent sets it, because only that has the records.</summary>
    internal KeptCopyCheck ConfirmSource { get; set; } = (_, _) => Task.FromResult<CopyConfirmation?>(null);

    /// <summary>The owned volumes of which this node is the primary, and that services use.</summary>
    public IReadOnlyList<string> UsedByServices =>
        [.. Guards.Where(owned => owned.Value.IsInUse).Select(owned => owned.Key).Order(StringComparer.Ordinal)];

    internal MoveSources Sources => new(this, options.Root, options.Space, options.Log);

    /// <inheritdoc cref="VolumeStoreOptions.Reserve"/>
    internal RecordReserve? Reserve => options.Reserve;

    internal InternalCopies InternalCopies => new(this, options.Root);

    /// <summary>Whether this host has a volume or an internal copy with the name.</summary>
    public async Task<bool> HasAsync(string name, CancellationToken stop) =>
        InternalCopies.Find(name) is not null || await FindAsync(name, stop) is not null;

    internal OwnedVolumeFolder OwnedFolderOf(string name) => new(options.Root, name) { Spare = Sources.Spare };

    internal IReadOnlyList<VolumeView> KeptCopiesOf(string name)
    {
        lock (guard)
            return [.. entries.Values.Where(e => e.Volume?.Kept?.Volume == name).Select(View)];
    }

    /// <summary>In the order of their names.</summary>
    internal IReadOnlyList<VolumeView> List(Func<StoredVolume, bool> isWanted)
    {
        lock (guard)
        {
            var wanted = entries.Values.Where(entry => entry.Volume is { } volume && isWanted(volume));
            return [.. wanted.OrderBy(entry => entry.Volume!.Name, StringComparer.Ordinal).Select(View)];
        }
    }

    internal bool HasVolumes
    {
        get
        {
            lock (guard)
                return entries.Values.Any(entry => entry.Volume is not null);
        }
    }

    /// <summary>The sum of <see cref="IVolumeGuard.FrozenTime"/> over these volumes.</summary>
    internal TimeSpan FrozenTime(IEnumerable<string> names) =>
        Guards.IsEmpty ? TimeSpan.Zero : TimeSpan.FromTicks(names.Sum(name => Guards.GetValueOrDefault(name)?.FrozenTime.Ticks ?? 0));

    internal bool IsAnyFrozen(IEnumerable<string> names) => names.Any(name => Guards.GetValueOrDefault(name)?.IsFrozen == true);

    /// <inheritdoc cref="IVolumeGuard.SharedMount"/>
    internal string? FindSharedMount(string name) => Guards.GetValueOrDefault(name)?.SharedMount;

    /// <summary>
    /// Returns the directory for a writer that has mounted the volume. If the server of a shared folder has no working mount, that is the
    /// data too.
    /// </summary>
    internal string OpenForWriter(string name, string data)
    {
        if (FindSharedMount(name) is { } mount)
            return mount;
        AdmitDirectWriter(name);
        return data;
    }

    /// <inheritdoc cref="IVolumeGuard.AdmitDirectWriter"/>
    internal void AdmitDirectWriter(string name) => Guards.GetValueOrDefault(name)?.AdmitDirectWriter();

    /// <summary>The volume after all earlier operations on it; null: there is none, or its folder or data has vanished.</summary>
    internal Task<LocalVolume?> InspectAsync(string name, CancellationToken stop) => DoAsync(name, entry =>
    {
        var isPresent = entry.Volume is { IsDirectory: true } ? entry.Folder.HasData : entry.Folder.Exists;
        if (!isPresent)
            Set(entry, null);
        return Task.FromResult(
            entry.Volume is { } volume ? new LocalVolume(volume, volume.IsDirectory && entry.Folder.IsEmpty, [.. entry.Mounted]) : null);
    }, stop);

    /// <summary>Gives the volume as it is, or a new one, to an epoch.</summary>
    internal Task ClaimAsync(VolumeCreateRequest request, VolumeOwner owner) => DoAsync(request.Name, async entry =>
    {
        if (entry.Volume is null && !await AdoptAsync(entry, request.Name))
        {
            entry.Folder.DeleteIfOnlyRecord();
            await KeepAsync(entry, new StoredVolume
            {
                Name = request.Name, Created = options.Time.GetUtcNow(), Labels = request.Labels, Owner = owner with { BeganEmpty = true },
            });
            Publish("create", entry.Volume!);
            return true;
        }

        var volume = entry.Volume!;
        var beganEmpty = volume.IsDirectory && entry.Folder.IsEmpty;
        Save(entry, volume with { Owner = owner with { BeganEmpty = beganEmpty }, FormerOwner = null, Kept = null });
        return true;
    }, CancellationToken.None);

    /// <summary>
    /// Changes the files of a plain volume. No copy takes its instant, and no other container mounts it, in the meantime.
    /// </summary>
    internal Task EditAsync(string name, Action<VolumeFolder> edit) => DoAsync(name, entry =>
    {
        if (entry.Volume is { IsDirectory: true })
            VolumeException.Guard($"bring the files to volume {name}", () => edit(entry.Folder));
        return Task.FromResult(true);
    }, CancellationToken.None);

    /// <summary>As <see cref="EditAsync"/>, for an edit that cannot go through the mount of a shared folder. Its calls wait.</summary>
    internal async Task EditUnservedAsync(string name, Action<VolumeFolder> edit)
    {
        using var suspension = Guards.GetValueOrDefault(name) is { } owner ? await owner.SuspendSharingAsync() : null;
        await EditAsync(name, edit);
    }

    /// <summary>Changes the volume's record. Does nothing if there is no such volume.</summary>
    internal Task AmendAsync(string name, Func<StoredVolume, StoredVolume> change) => DoAsync(name, entry =>
    {
        if (entry.Volume is { } volume)
            Save(entry, change(volume));
        return Task.FromResult(true);
    }, CancellationToken.None);

    /// <summary>
    /// Gives the volume another name, and returns that. Containers that do not run keep the old name, and get the next volume with it.
    /// </summary>
    /// <exception cref="VolumeException">A container has mounted it.</exception>
    internal Task<string> RetireAsync(KeptCopy copy) => DoAsync(copy.Volume, async entry =>
    {
        var volume = RequireUnmounted(entry, copy.Volume);
        var name = await KeepCopyAsync(entry.Folder, volume, copy);
        Set(entry, null);
        Publish("destroy", volume);
        return name;
    }, CancellationToken.None);

    /// <summary>Takes a volume out of the store.</summary>
    /// <param name="move">Renames its folder away.</param>
    /// <exception cref="VolumeException">A container has mounted it.</exception>
    internal Task WithdrawAsync(string name, Action<VolumeFolder> move) => DoAsync(name, entry =>
    {
        var volume = RequireUnmounted(entry, name);
        move(entry.Folder);
        Set(entry, null);
        Publish("destroy", volume);
        return Task.FromResult(true);
    }, CancellationToken.None);

    private static StoredVolume RequireUnmounted(VolumeEntry entry, string name) => entry.Mounted.Count > 0
        ? throw new VolumeException(VolumeFault.Conflict, $"volume {name} is in use - [{string.Join(", ", entry.Mounted)}]")
        : entry.Volume ?? throw VolumeException.NotFound(name);

    /// <summary>Makes a local volume with a new name of a volume's folder, and returns the name.</summary>
    internal async Task<string> KeepCopyAsync(VolumeFolder folder, StoredVolume volume, KeptCopy copy)
    {
        var name = KeptVolumePlan.Name(copy, candidate => FolderOf(candidate).Exists);
        await InstallAsync(folder, KeptVolumePlan.Mark(volume, copy) with { Name = name });
        return name;
    }

    /// <summary>Renames a volume's folder into place. If a crash comes between record and rename, the next start completes it.</summary>
    internal Task InstallAsync(VolumeFolder folder, StoredVolume volume) => DoAsync(volume.Name, entry =>
    {
        if (entry.Volume is null)
            entry.Folder.DeleteIfOnlyRecord();
        if (entry.Folder.Exists)
            throw new VolumeException(VolumeFault.Conflict, $"the folder of volume {volume.Name} exists already: move it elsewhere");
        if (volume.Kept is not null)
            folder.Save(volume);
        folder.MoveTo(entry.Folder);
        Set(entry, volume);
        Publish("create", volume);
        return Task.FromResult(true);
    }, CancellationToken.None);

    /// <summary>Deletes a volume without files, unless a container has mounted it. Returns whether it did.</summary>
    internal Task<bool> DiscardEmptyAsync(string name) => DoAsync(name, async entry =>
    {
        if (entry is not { Volume: { IsDirectory: true } volume, Mounted.Count: 0 } || !entry.Folder.IsEmpty)
            return false;
        await DeleteAsync(entry, volume, new NoWrites(name));
        return true;
    }, CancellationToken.None);

    /// <summary>Deletes a kept copy that no task has written, unless a container uses it. Returns whether it did.</summary>
    internal Task<bool> DiscardUnwrittenAsync(NoWrites proof) => DoAsync(proof.Name, async entry =>
    {
        if (entry is not { Volume: { Kept: not null } volume, Mounted.Count: 0, Users.Count: 0 })
            return false;
        await DeleteAsync(entry, volume, proof);
        return true;
    }, CancellationToken.None);

    /// <summary>
    /// Deletes a kept copy that no container uses, if the check confirms it. Returns whether it did. The copy's other operations wait, so
    /// nothing writes it after the check.
    /// </summary>
    internal Task<bool> DiscardKeptAsync(string name, KeptCopyCheck check, CancellationToken stop) => DoAsync(name, async entry =>
    {
        if (entry is not { Volume: { Kept: not null } volume, Mounted.Count: 0, Users.Count: 0 })
            return false;
        if (await check(volume, stop) is not { } confirmation)
            return false;
        stop.ThrowIfCancellationRequested();
        await DeleteAsync(entry, volume, confirmation);
        return true;
    }, stop);

    private async Task DeleteAsync(VolumeEntry entry, StoredVolume volume, DeletionProof proof)
    {
        await DriverOf(volume).RemoveAsync(entry, proof);
        Set(entry, null);
        Publish("destroy", volume);
    }

    /// <summary>
    /// Holds up the volume's other operations, among them the starts of containers, until <paramref name="released"/> completes. Returns
    /// the containers that have mounted it.
    /// </summary>
    internal async Task<IReadOnlyList<string>> LockAsync(string name, Task released, CancellationToken stop)
    {
        var locked = new TaskCompletionSource<IReadOnlyList<string>>(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = DoAsync(name, async entry => // the volume's next operation awaits it
        {
            locked.TrySetResult([.. entry.Mounted]);
            await released;
            return true;
        }, CancellationToken.None);
        using var cancelling = stop.Register(() => locked.TrySetCanceled(stop));
        return await locked.Task;
    }

    private bool IsWithheld(string name) => Guards.GetValueOrDefault(name)?.Refusal is not null;

    /// <summary>Returns the volume that a container is about to mount. Runs within one of the volume's operations.</summary>
    private async Task<StoredVolume> AdmitAsync(VolumeEntry entry, string name, string user, VolumeUse? use, Func<string, bool>? fill)
    {
        var owner = Guards.GetValueOrDefault(name);
        if (owner?.Refusal is { } refusal)
            throw new VolumeException(VolumeFault.Conflict, refusal);
        var volume = entry.Volume ?? throw VolumeException.NotFound(name);
        if (volume.Kept is { Kind: FormerCopyKind.Source } copy && use is { ReadOnly: false })
        {
            Save(entry, volume = KeptVolumePlan.Mark(volume, copy with { Kind = FormerCopyKind.Diverged }));
            Guards.GetValueOrDefault(copy.Volume)?.Changed();
        }

        // The container may have been created before the volume.
        if (volume is { Owner: not null, IsDirectory: true } && fill is not null && entry.Mounted.Count == 0 && entry.Folder.IsEmpty)
            VolumeException.Guard($"fill volume {name}", () => entry.Folder.Fill(fill));
        if (owner is not null && use is not null)
            await owner.MountingAsync(user);
        return volume;
    }

    /// <summary>
    /// Removes the volume unless containers use it, and returns those containers. Runs within one of the volume's operations.
    /// </summary>
    private async Task<IReadOnlyList<string>> RemoveAsync(VolumeEntry entry, RemovalOrder order)
    {
        lock (guard)
        {
            if (entry.Users.Count > 0)
                return [.. entry.Users.Order(StringComparer.Ordinal)];
        }

        var volume = entry.Volume!;
        Guards.GetValueOrDefault(volume.Name)?.Removing(volume);
        await DeleteAsync(entry, volume, order);
        Guards.GetValueOrDefault(volume.Kept?.Volume ?? volume.Name)?.Changed();
        return [];
    }

    private void Save(VolumeEntry entry, StoredVolume volume)
    {
        VolumeException.Guard($"write the record of volume {volume.Name}", () => entry.Folder.Save(volume));
        Set(entry, volume);
    }

    private void Set(VolumeEntry entry, StoredVolume? volume)
    {
        lock (guard)
            entry.Volume = volume;
    }
}
