using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Tasks;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>Makes the backups of an active volume.</summary>
/// <param name="beganEmpty">The epoch began without files.</param>
internal sealed class BackupSender(ActiveVolume volume, bool beganEmpty)
{
    private static readonly TimeSpan HookTimeout = TimeSpan.FromHours(1);

    private readonly VolumeServices services = volume.Context.Services;

    internal static string? KeyOf(VolumeRole role) => role.Record.Policy.Backup is null ? null : "";

    /// <summary>Fills an empty folder from the backup that the record's origin names, and returns the backup's instant.</summary>
    internal static async Task<DateTimeOffset> RestoreAsync(ResticHost restic, VolumeRole role, string into, CancellationToken stop)
    {
        using var repository = Open(restic, role.Assignment);
        var (snapshot, _) = await repository.ChooseAsync(role.Record.Origin.Snapshot, role.Record.Id, stop);
        await repository.RestoreAsync(snapshot, into, stop);
        return snapshot.Time;
    }

    internal async Task RunAsync(CancellationToken stop)
    {
        // A record from the disk has no secrets, and an old status.
        var context = volume.Context;
        await context.Changed.UntilAsync(() => services.Reporter.HasSession && ReferenceEquals(context.Stored, context.Newest), stop);
        var record = volume.Role.Record;
        var known = volume.Observed.Backup ?? record.Status.Backup ?? new();
        var history = BackupSchedulePlan.ContinueHistory(
            record with { Status = record.Status with { Backup = known } }, beganEmpty, Guid.NewGuid().ToString("N")[..12]);
        var scheduler = new BackupScheduler(
            known with { History = history }, backup => volume.Report(status => status with { Backup = backup }), services.Time,
            services.Work);
        await scheduler.RunAsync(Order, volume.Context.Changed, token => BackUpAsync(history, token), stop);
    }

    private static ResticRepository Open(ResticHost restic, VolumeAssignment given)
    {
        var policy = given.Volume.Policy.Backup ?? throw new ResticException("it has no backup settings: name a repository with --from");
        return new(restic, BackupSecrets.Open(policy, given.BackupPassword?.Data, given.BackupEnv?.Data), given.Volume.Name);
    }

    private BackupOrder Order()
    {
        var given = volume.Role.Assignment;
        return given.Volume.Policy.Backup is { } policy
            ? new(policy.Schedule, given.Volume.BackupRequest,
                BackupSecrets.Digest(policy, given.BackupPassword?.Data, given.BackupEnv?.Data))
            : new(null, 0, "");
    }

    private async Task<BackupResult> BackUpAsync(BackupHistory history, CancellationToken stop)
    {
        var given = volume.Role.Assignment;
        using var repository = Open(services.Restic, given);
        var (policy, writer) = (given.Volume.Policy.Backup!, new BackupWriter(repository, given.Volume.Id, history));
        BackupResult saved;
        await using (var instant = await services.Groups.JoinBackup(volume).SnapshotAsync(volume, PrepareAsync, stop))
            saved = await writer.SaveAsync(instant.Folder, instant.SnapshotTime, isClone: !instant.KeepsInodes, stop);
        return await writer.FinishAsync(saved, policy.Keep, stop);

        async Task PrepareAsync()
        {
            await writer.PrepareAsync(services.RepositoryLock!, stop);
            if (policy.Before.Count > 0 && given.Volume.Users.Count > 0)
                await RunHookAsync(policy.Before, stop);
        }
    }

    private async Task RunHookAsync(IReadOnlyList<string> command, CancellationToken stop)
    {
        using var deadline = new Deadline(HookTimeout, services.Time, stop);
        try
        {
            var end = await volume.ExecAsync(command, deadline.Token)
                ?? throw new ResticException("the 'before' hook needs a running task: see \"orch service ps\"");
            if (end.ExitCode != 0)
                throw new ResticException(TaskHookPlan.Failure("the 'before'", new LifecycleHook { Command = command }, end));
        }
        catch (OperationCanceledException e) when (!stop.IsCancellationRequested)
        {
            throw new ResticException("the 'before' hook was killed after an hour: make it shorter", e);
        }
    }
}
