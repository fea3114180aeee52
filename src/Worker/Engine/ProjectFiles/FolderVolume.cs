using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Images.ProjectFiles;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>The project's files in one volume. Its methods run one at a time, so no scan takes an update for a write.</summary>
internal sealed class FolderVolume(string name, VolumeStore store, FileImages images, TimeProvider time, ILogger log)
{
    /// <summary>In a shared folder, because nothing can be renamed into its mount.</summary>
    private const string SharedStaging = ".orch-staged-files";

    private readonly AsyncLock busy = new();
    private readonly string top = store.MountpointOf(name);

    /// <summary>Kept while the volume is unwritten, because it is then scanned again and again.</summary>
    private (string Image, WriteScanner Scanner)? cached;

    internal TrialCopies Trials => new(top);

    private string Staging => Path.Combine(Path.GetDirectoryName(top)!, "staged-files");

    /// <summary>Carries out the leader's order. It can be repeated.</summary>
    internal async Task<VolumeFilesStatus> ApplyAsync(VolumeFiles order, CancellationToken stop)
    {
        using var held = await busy.AcquireAsync(stop);
        var (conflicts, error) = (new List<string>(), (string?)null);
        try
        {
            if (Trials.Image is { } tried && tried != order.Trial)
                Trials.End();
            var isTriedInPlace = order.Trial is not null && FolderVersion.ReadComplete(top) == order.Trial;
            if (!isTriedInPlace)
                conflicts.AddRange(await UpdateAsync(order, stop));
            conflicts.AddRange(await MergeTrialsAsync(order.Stack, isMounted: order.Detached.Count > 0, stop));
            if (!isTriedInPlace && order.Trial != Trials.Image)
                await BeginTrialAsync(order, stop);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ImageException or VolumeException)
        {
            error = failure.Message;
        }

        return new()
        {
            Number = order.Number, Image = FolderVersion.ReadComplete(top), Error = error,
            HasTrialCopy = Trials.Image is not null || Trials.ListEnded().Length > 0,
            Conflicts = [.. conflicts.Take(VolumeFilesStatus.MaxNames)],
        };
    }

    /// <summary>For a volume that no task mounts any longer.</summary>
    internal async Task EndTrialsAsync(string stack, CancellationToken stop)
    {
        using var held = await busy.AcquireAsync(stop);
        if (Trials.Image is not null)
            Trials.End();
        await MergeTrialsAsync(stack, isMounted: false, stop);
    }

    /// <summary>Null if an update is unfinished, or no node has the list of the volume's files.</summary>
    internal async Task<bool?> IsWrittenAsync(string stack, CancellationToken stop)
    {
        using var held = await busy.AcquireAsync(stop);
        if (await FindScannerAsync(stack, stop) is not { } scanner)
            return null;
        var isWritten = await Task.Run(() => IsWritten(scanner, ""), stop);
        cached = isWritten || FolderMarks.ReadImage(top) is not { } image ? null : (image, scanner);
        return isWritten;
    }

    /// <summary>Whether any of these files differs from the volume's version, or is missing.</summary>
    internal async Task<bool> DiffersAsync(string stack, IReadOnlyList<string> names, CancellationToken stop)
    {
        using var held = await busy.AcquireAsync(stop);
        var scanner = await FindScannerAsync(stack, stop);
        return names.Any(file => new FolderTree(top).Status(file) is { } status
            ? scanner?.IsWritten(file, status) != false
            : scanner?.Has(file) == true);
    }

    /// <summary>
    /// Those of the files that are untracked and differ from the volume's version. A restore leaves such files, and a later deploy sends
    /// only the ones that have changed again.
    /// </summary>
    internal async Task<List<string>> ListOutdatedAsync(string stack, IReadOnlyList<string> names, CancellationToken stop)
    {
        using var held = await busy.AcquireAsync(stop);
        var scanner = names.Count == 0 ? null : await FindScannerAsync(stack, stop);
        return scanner?.ListOutdated(names) ?? [];
    }

    internal async Task<FolderVolumeStatus> InspectAsync(VolumeQuery query, string stack, CancellationToken stop)
    {
        using var held = await busy.AcquireAsync(stop);
        var status = new FolderVolumeStatus(name)
        {
            HasContent = Directory.EnumerateFileSystemEntries(top).Any(),
            Image = FolderMarks.ReadImage(top) is [_, ..] image ? image : null,
        };
        if (query is { AsksForWrites: false, RollbackImage: null, Parts.Count: 0 })
            return status with { Conflicts = ListConflicts(new(new FolderTree(top), query.Changes)) };
        var isKnown = status.Image is not null || query is { AsksForWrites: false, RollbackImage: null };
        var scanner = (isKnown ? await FindScannerAsync(stack, stop) : null) ?? await RecoverAsync(stack, [], stop);
        status = status with
        {
            UnwrittenParts = [.. query.Parts.Where(part => !IsWritten(scanner, part))],
            Writes = query.AsksForWrites ? scanner.Compare(query.Changes) : null,
        };
        if (await FindManifestAsync(query.RollbackImage, stack, stop) is not { } target)
            return status;
        var actions = PlanRollback(scanner, ListChanges(scanner, target));
        return status with { Conflicts = NamesOf(actions[FileAction.Conflict]), Held = NamesOf(actions[FileAction.Hold]) };
    }

    /// <summary>Puts a version into an empty directory.</summary>
    private static bool Copy(PackedFiles image, string into)
    {
        image.CopyTo(into);
        foreach (var entry in image.Manifest.Entries)
            FolderMarks.WriteSent($"{into}/{entry.Name}", entry);
        FolderMarks.WriteImage(into, image.Name);
        return true;
    }

    private static List<string> ListConflicts(FolderUpdate update) => [.. update.FindConflicts().Take(VolumeFilesStatus.MaxNames)];

    private static List<string> NamesOf(IEnumerable<FileChange> changes) =>
        [.. changes.Where(change => !change.IsOfDirectory).Select(change => change.Name).Take(VolumeFilesStatus.MaxNames)];

    private static ILookup<FileAction, FileChange> PlanDeploy(WriteScanner scanner, List<FileChange> changes) =>
        changes.Select(scanner.ReplaceSettled).ToLookup(_ => FileAction.Apply);

    private static ILookup<FileAction, FileChange> PlanRollback(WriteScanner scanner, List<FileChange> changes) =>
        changes.Select(scanner.FromSettled).ToLookup(new FileRules(scanner.Compare(changes), scanner.IsText).ForRollback);

    private static ILookup<FileAction, FileChange> PlanRestore(WriteScanner scanner, List<FileChange> changes) =>
        changes.Select(scanner.FromSettled).ToLookup(new FileRules(scanner.Compare(changes), scanner.IsText).ForRestore);

    /// <summary>Ignored files differ only between versions that began with different first deploys. Beside data they stay.</summary>
    private static List<FileChange> ListChanges(WriteScanner scanner, FileManifest target)
    {
        var changes = target.ChangesSince(scanner.Sent);
        if (changes.Exists(IsIgnored) && scanner.IsWritten(""))
            changes.RemoveAll(IsIgnored);
        return changes;

        static bool IsIgnored(FileChange change) => change.Newest.Origin == FileOrigin.Ignored && !change.Has(FileTracking.Tracked);
    }

    private bool IsWritten(WriteScanner scanner, string part) => scanner.IsWritten(part) && !FolderMarks.IsAsFilled(top);

    /// <summary>The tasks of a trial need the application's data, so with any they share the volume with the tasks that serve.</summary>
    private async Task BeginTrialAsync(VolumeFiles order, CancellationToken stop)
    {
        var scanner = order.IsForSharedFolder ? null : await FindScannerAsync(order.Stack, stop);
        if (scanner is null || await Task.Run(() => scanner.IsWritten(""), stop))
        {
            await UpdateAsync(order with { Image = order.Trial!, IsDeploy = true }, stop);
            return;
        }

        using var image = await images.OpenPackedAsync(order.Trial!, order.Stack, stop);
        await EditAsync(() => Trials.Begin(image.Name, ListChanges(scanner, image.Manifest), image.Open, Staging));
    }

    private async Task<List<string>> MergeTrialsAsync(string stack, bool isMounted, CancellationToken stop)
    {
        var conflicts = new List<string>();
        foreach (var ended in Trials.ListEnded())
        {
            var sent = await FindManifestAsync(FolderMarks.ReadImage(ended), stack, stop) ?? ManifestRecovery.Recover(new(ended), []);
            var scanner = await FindScannerAsync(stack, stop) ?? await RecoverAsync(stack, [], stop);
            await EditAsync(() =>
            {
                conflicts.AddRange(Trials.Merge(ended, new(new(ended), sent, time), scanner, Staging));
                if (!isMounted)
                    Trials.Discard(ended, Staging);
            });
        }

        return conflicts;
    }

    /// <returns>The conflicts that a rollback or a restore has left.</returns>
    private async Task<List<string>> UpdateAsync(VolumeFiles order, CancellationToken stop)
    {
        var present = FolderVersion.ReadComplete(top);
        if (present == order.Image)
            return [];
        using var image = await images.OpenPackedAsync(order.Image, order.Stack, stop);
        var isRestored = FolderMarks.ReadRestoredImage(top) is not null;
        if (present is null && !isRestored && !Directory.EnumerateFileSystemEntries(top).Any())
        {
            await store.EditUnservedAsync(name, folder => folder.Fill(into => Copy(image, into)));
            return [];
        }

        var scanner = (present is null ? null : await FindScannerAsync(order.Stack, stop))
            ?? await RecoverAsync(order.Stack, order.Versions, stop);
        if (order.IsForFilledVolume && FolderMarks.ReadImage(top) is null)
            scanner = new(new(top), await Task.Run(() => ManifestRecovery.ForFilledVolume(new(top), scanner.Sent), stop), time);
        List<string> conflicts = [];
        await EditFilesAsync((writable, staging) =>
        {
            var changes = ListChanges(scanner, image.Manifest);
            var actions = (isRestored, order.IsDeploy) switch
            {
                (true, _) => PlanRestore(scanner, changes),
                (_, true) => PlanDeploy(scanner, changes),
                _ => PlanRollback(scanner, changes),
            };
            foreach (var held in actions[FileAction.Hold])
                FolderMarks.WriteSettled(new(writable), held.Before);
            conflicts = NamesOf(actions[FileAction.Conflict]);
            Commit(new(new(writable), [.. actions[FileAction.Apply]]), image, writable, staging);
        });
        return conflicts;
    }

    /// <summary>The syncs are of the data's disk, because a mount of a shared folder passes none on.</summary>
    private void Commit(FolderUpdate update, PackedFiles image, string writable, string staging)
    {
        if (ListConflicts(update) is [_, ..] conflicts)
            throw new IOException($"the application has changed {string.Join(", ", conflicts)}");
        update.Stage(image.Open, staging);
        if (writable != top)
            FileOps.SyncFileSystem(top);
        var wasUnfinished = FolderMarks.IsUnfinished(top);
        FolderMarks.SetUnfinished(writable, true);
        try
        {
            update.Commit(staging);
        }
        catch (IOException)
        {
            update.Undo();
            FileOps.SyncFileSystem(top);
            FolderMarks.SetUnfinished(writable, wasUnfinished);
            throw;
        }

        FileOps.SyncFileSystem(top);
        FolderMarks.WriteImage(writable, image.Name);
        FolderMarks.SetUnfinished(writable, false);
    }

    /// <summary>The edit gets an empty <see cref="Staging"/>, whose space is free again afterwards.</summary>
    private Task EditAsync(Action edit) => store.EditUnservedAsync(name, _ =>
    {
        DeleteStaging();
        try
        {
            Directory.CreateDirectory(Staging);
            edit();
        }
        finally
        {
            DeleteStaging();
        }
    });

    /// <summary>The edit gets the directory to write, and an empty one from which files can be renamed into that.</summary>
    private async Task EditFilesAsync(Action<string, string> edit)
    {
        if (store.FindSharedMount(name) is not { } mount)
        {
            await EditAsync(() =>
            {
                FileTree.Delete(Path.Combine(top, SharedStaging)); // a crash may have left it
                edit(top, Staging);
            });
            return;
        }

        // A user that is no container holds up copies and the end of a move. The volume's lock would also hold up the next server.
        await store.MountAsync(name, SharedStaging, use: null, fill: null);
        try
        {
            await Task.Run(() => EditThroughMount(mount, edit));
        }
        finally
        {
            await store.UnmountAsync(name, SharedStaging, use: null);
        }
    }

    /// <summary>Tasks can rename the staging directory or put a link in its place, so it is used by its descriptor.</summary>
    private static void EditThroughMount(string mount, Action<string, string> edit)
    {
        const uint privateMode = 0b111_000_000;
        using var folder = FileOps.OpenDirectory(mount);
        FileTree.Delete(folder, SharedStaging);
        FileOps.MakeDirectory(folder, SharedStaging, privateMode);
        try
        {
            using var staging = FileOps.OpenDirectory(folder, SharedStaging);
            edit(mount, FileOps.PathOf(staging));
        }
        finally
        {
            FileTree.Delete(folder, SharedStaging);
        }
    }

    private void DeleteStaging()
    {
        if (Directory.Exists(Staging))
            FileTree.Delete(Staging);
    }

    /// <summary>In a volume that no deploy has filled, every file counts as written.</summary>
    private async Task<WriteScanner?> FindScannerAsync(string stack, CancellationToken stop)
    {
        if (FolderMarks.IsUnfinished(top))
            return null;
        if (FolderMarks.ReadImage(top) is not [_, ..] image)
            return new(new(top), new(), time);
        if (cached is { } known && known.Image == image)
            return known.Scanner;
        return await FindManifestAsync(image, stack, stop) is { } manifest ? new(new(top), manifest, time) : null;
    }

    private async Task<WriteScanner> RecoverAsync(string stack, IReadOnlyList<string> versions, CancellationToken stop)
    {
        var (manifests, restored) = (new List<FileManifest>(), FolderMarks.ReadRestoredImage(top));

        // Anybody who can write to the repository can have chosen that name.
        var saved = versions.Contains(restored, StringComparer.Ordinal) ? await FindManifestAsync(restored, stack, stop) : null;
        foreach (var version in versions.Union([FolderMarks.ReadImage(top)], StringComparer.Ordinal))
        {
            if (await FindManifestAsync(version, stack, stop) is { } manifest)
                manifests.Add(manifest);
        }

        return new(new(top), await Task.Run(() => ManifestRecovery.Recover(new(top), manifests, saved), stop), time);
    }

    private async Task<FileManifest?> FindManifestAsync(string? image, string stack, CancellationToken stop)
    {
        try
        {
            return image is [_, ..] ? await images.ReadManifestAsync(image, stack, stop) : null;
        }
        catch (ImageException missing)
        {
            log.FormerFilesUnknown(image!, missing.Message);
            return null;
        }
    }
}
