using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Worker.Agent.Backups;

/// <summary>Runs the backups and test restores of an active volume, for one repository, and looks at that repository in between.</summary>
internal sealed class BackupSender
{
    /// <summary>A look costs a few requests to the storage.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromHours(1), FaultyProbeInterval = TimeSpan.FromMinutes(1);

    /// <summary>A test downloads the repository, and damage does not heal by itself.</summary>
    private static readonly Backoff VerifyRetry = new() { First = TimeSpan.FromHours(1), Max = TimeSpan.FromDays(1) };

    private readonly ActiveVolume volume;
    private readonly VolumeServices services;
    private readonly BackupScheduler backups, tests;
    private volatile bool isUploading;
    private DateTimeOffset? lastDue;

    private BackupSender(ActiveVolume volume, BackupStatus backup, BackupStatus verification)
    {
        (this.volume, services) = (volume, volume.Context.Services);
        backups = new(backup, Report, volume.Context.Changed, services.Time, services.Work);
        tests = new(verification, test => volume.Report(status => status with { Verification = test with { IsOverdue = false } }),
            volume.Context.Changed, services.Time, services.Work);
    }

    internal BackupStatus Status => backups.Status;

    /// <summary>A backup has taken its instant, and has not ended.</summary>
    internal bool IsUploading => isUploading;

    private OwnedVolume Record => volume.Role.Record;

    /// <summary>The job also runs without the setting, to delete what the backups have kept.</summary>
    internal static string KeyOf(VolumeRole role) => $"{role.Record.Policy.Backup?.To} {KeepsBase(role.Record)}";

    /// <param name="beganEmpty">The epoch began without files.</param>
    internal static async Task RunAsync(ActiveVolume volume, bool beganEmpty, CancellationToken stop)
    {
        // A record from the disk has no secrets, and an old status.
        var context = volume.Context;
        await context.Changed.UntilAsync(
            () => context.Services.Reporter.HasSession && ReferenceEquals(context.Stored, context.Newest), stop);
        var (record, repository) = (volume.Role.Record, volume.Role.Record.Policy.Backup?.To);
        var known = volume.Observed.Backup ?? record.Status.Backup;
        if (known is null && repository is null)
            return;
        var backup = BackupStatusPlan.For(known ?? new(), repository);
        var verification = BackupStatusPlan.For(volume.Observed.Verification ?? record.Status.Verification ?? new(), repository);
        await context.Folder.DeleteScratchAsync();
        if (!KeepsBase(record))
            await context.Folder.DeleteBaseAsync();
        if (repository is null || backup.Repository != known?.Repository || !record.IsUsed)
            await context.Folder.DeleteCacheAsync();
        if (repository is null)
        {
            volume.Report(status => status with { Backup = backup, Verification = verification });
            return;
        }

        var history = BackupSchedulePlan.ContinueHistory(
            record with { Status = record.Status with { Backup = backup } }, beganEmpty,
            BackupHistory.CreateId(context.Services.Time.GetUtcNow()));
        await new BackupSender(volume, backup with { History = history }, verification).RunAsync(stop);
    }

    internal void Wake() => volume.Context.Changed.NotifyAll();

    /// <summary>Without reflinks, the next backup of files updates a copy of the volume.</summary>
    private static bool KeepsBase(OwnedVolume record) => record is { Policy.Backup: { Dump: null }, IsUsed: true };

    private async Task RunAsync(CancellationToken stop)
    {
        services.Backups.Senders[Record.Name] = this;
        try
        {
            await TaskGroup.RunAsync(
                [end => backups.RunAsync(BackupOrder, BackUpAsync, end), end => tests.RunAsync(TestOrder, VerifyAsync, end), ProbeAsync],
                stop);
        }
        finally
        {
            services.Backups.Senders.TryRemove(Record.Name, out _);
        }
    }

    private void Report(BackupStatus backup)
    {
        volume.Report(status => status with { Backup = backup });
        services.Groups.Changed.NotifyAll();
    }

    private BackupOrder BackupOrder()
    {
        var given = volume.Role.Assignment;
        return given.Volume.Policy.Backup is not { } policy ? new(null, 0, "")
            : new(policy.Schedule, given.Volume.BackupRequest,
                BackupSecrets.Digest(policy, given.BackupPassword?.Data, given.BackupEnv?.Data))
            {
                IsAwaited = services.Backups.IsAwaited(given.Volume.Name),
            };
    }

    private BackupOrder TestOrder()
    {
        var schedule = Status.Snapshot is null ? null : Record.Policy.Backup?.Verify;
        return new(schedule, Record.VerifyRequest ?? 0, BackupOrder().Settings) { Retry = VerifyRetry };
    }

    private ResticClient Open(string? cache, Action<bool>? onLocked = null)
    {
        var given = volume.Role.Assignment;
        var policy = given.Volume.Policy.Backup ?? throw new ResticException("its backups were turned off");
        return new(
            services.Restic, BackupSecrets.Open(policy, given.BackupPassword?.Data, given.BackupEnv?.Data), cache) { OnLocked = onLocked };
    }

    private ResticClient OpenCached(string work) => Open(volume.Context.Folder.CreateCache(), backups.ReportsLocks(work));

    private async Task<BackupResult> BackUpAsync(BackupRun run, CancellationToken stop)
    {
        var record = Record;
        var policy = record.Policy.Backup ?? throw new ResticException("its backups were turned off");
        var hooks = new BackupHooks(volume, policy);
        var (group, set, due) = Join(record, policy, run);
        ResticClient? restic = null;
        BackupWriter? writer = null;
        try
        {
            BackupResult saved;
            if (group is null)
            {
                await PrepareAsync();
                saved = await hooks.SaveDumpAsync(writer!, stop);
            }
            else
            {
                await using var instant = await group.SnapshotAsync(volume, PrepareAsync, stop);
                isUploading = true;
                ReportTaken(set);
                if (instant.IsRepaired)
                    volume.ReportRepair(volume.Role.Node);
                saved = await writer!.SaveAsync(instant.Folder, instant.SnapshotTime, stop);
            }

            var plans = writer!.PlanRetention(policy.Keep);
            return saved with { Retention = Retention.Defer(plans, record.Name, () => OpenCached("the removal of old snapshots")) };
        }
        finally
        {
            isUploading = false;
            ReportTaken(set);
            restic?.Dispose();
            if (!KeepsBase(record))
                await volume.Context.Folder.DeleteBaseAsync();
        }

        async Task PrepareAsync()
        {
            writer = CreateWriter(restic = OpenCached("the backup"), record, run, set);
            var expected = run.Request is not null && record.InitRequest > Status.Request ? RepositoryExpectation.Nothing
                : (Status.Snapshot ?? Status.MissingSnapshot) is null ? RepositoryExpectation.FirstUse
                : RepositoryExpectation.Snapshots;
            await writer.PrepareAsync(services.RepositoryLock!, expected, stop);
            await WaitForDatabasesAsync(set, due, stop);
            await hooks.RunBeforeAsync(stop);
        }
    }

    /// <returns>The backup that shares the instant, null for a dump; the set; and the scheduled time from which that is derived.</returns>
    private (GroupBackup? Group, string? Set, DateTimeOffset? Due) Join(OwnedVolume record, VolumeBackupPolicy policy, BackupRun run)
    {
        // A second attempt comes after the backups of the other nodes, so it is not of their set.
        var due = run.Request is null ? BackupSetPlan.FindDueTime(policy.Schedule, services.Time.GetUtcNow()) : null;
        (due, lastDue) = (due == lastDue ? null : due, due ?? lastDue);
        var group = policy.Dump is null ? services.Backups.Join(volume, run, due) : null;
        if (run.Request is not null)
            return (group, record.BackupSet, null);
        var own = record.Stack switch
        {
            null => null,
            var stack => due is { } time ? BackupSetPlan.CreateId(stack, time) : BackupSetId.Create(),
        };
        var set = group is null ? own : group.ShareSet(own);
        return (group, set, set == own ? due : null);
    }

    private BackupWriter CreateWriter(ResticClient restic, OwnedVolume record, BackupRun run, string? set)
    {
        var history = Status.History!;
        var template = new BackupSnapshot
        {
            Id = "", Volume = record.Name, Source = record.Id, History = history.Id, BeganEmpty = history.BeganEmpty,
            Node = Environment.MachineName, IsRequested = run.Request is not null,
        };
        return new(restic, template)
        {
            InitCommand = $"orch volume backup --init {record.Name}", Set = set,
            OnListed = found => backups.Update(known => BackupStatusPlan.Compare(known, found, record.Id)),
        };
    }

    /// <summary>A backup in the wrong order is better than none, so the wait has a limit.</summary>
    private async Task WaitForDatabasesAsync(string? set, DateTimeOffset? due, CancellationToken stop)
    {
        var limit = BackupSetPlan.LimitWait(Record.Policy.Backup?.Schedule, due, services.Time.GetUtcNow());
        if (set is not null && !await volume.Context.Changed.UntilAsync(() => FindAwaited() is null, limit, services.Time, stop)
            && FindAwaited() is { } late)
            services.Log.BackupBeforeDatabase(Record.Name, late);

        string? FindAwaited() =>
            volume.Role.Assignment.EarlierBackups?.FirstOrDefault(one => BackupSetPlan.IsAwaited(one, set, due))?.Volume;
    }

    private void ReportTaken(string? set) => backups.Update(known => known with { TakenSet = set ?? known.TakenSet });

    private async Task<BackupResult> VerifyAsync(BackupRun run, CancellationToken stop)
    {
        var folder = volume.Context.Folder;
        using var restic = Open(cache: null, tests.ReportsLocks("the test restore"));
        var verifier = new BackupVerifier(restic, new(restic, Record.Name) { Spare = folder.Spare }, BackupLineage.From(Record.Id, Status))
        {
            OpenChecksums = KeepsBase(Record) ? volume.Sender.OpenChecksumsAsync : null,
        };
        return await verifier.RunAsync(folder.InScratchAsync, stop);
    }

    /// <summary>The first look follows a move or a reboot, after which a folder may be another one.</summary>
    private async Task ProbeAsync(CancellationToken stop)
    {
        while (true)
        {
            if (Status is var before && (before.Snapshot ?? before.MissingSnapshot) is not null && Record.IsUsed)
            {
                using var turn = await services.Restic.Probing.AcquireAsync(stop);
                await services.Work.TryAsync("looking at a repository", () => LookAsync(before, stop), stop);
            }

            var isFaulty = (Status.MissingSnapshot ?? Status.RepositoryError) is not null;
            await volume.Context.Changed.UntilAsync(
                () => !isFaulty && Status.MissingSnapshot is not null, isFaulty ? FaultyProbeInterval : ProbeInterval, services.Time, stop);
        }
    }

    /// <summary>A backup that ends in the meantime knows better.</summary>
    private async Task LookAsync(BackupStatus before, CancellationToken stop)
    {
        try
        {
            using var restic = Open(volume.Context.Folder.CreateCache());
            var found = await new BackupReader(restic, Record.Name).ListAsync(stop);
            backups.Update(known => known.Snapshot == before.Snapshot ? BackupStatusPlan.Compare(known, found, Record.Id) : known);
        }
        catch (ResticException failure)
        {
            backups.Update(known => known.Snapshot == before.Snapshot ? known with { RepositoryError = failure.Message } : known);
        }
    }
}
