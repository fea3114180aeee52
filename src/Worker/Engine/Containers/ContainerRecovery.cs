using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Payloads;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>
/// Finds the containers of the previous daemon, on the disk and in the runtime, and removes incomplete containers and leftovers.
/// </summary>
internal sealed class ContainerRecovery(ContainerServices services)
{
    /// <returns>The containers to take over. Their states are on the disk already.</returns>
    internal async Task<RecoveryPlan> RunAsync(CancellationToken stop)
    {
        Directory.CreateDirectory(services.Root);
        MemoryFiles.Clean(services.MemoryRoot);
        var programs = await services.Runtime.ListAsync(stop);
        var known = programs
            .Where(r => !r.Id.StartsWith(PluginLocation.ProgramPrefix, StringComparison.Ordinal) && SharePaths.VolumeOfServer(r.Id) is null)
            .ToDictionary(r => r.Id, StringComparer.Ordinal);
        FoundContainer[] found =
        [
            .. Directory.EnumerateDirectories(services.Root).Select(d => Path.GetFileName(d))
                .Where(id => !new ContainerDirectory(services.Root, id).IsForeign).Select(Read),
        ];
        var damaged = found.Where(f => f.Damage is not null).ToDictionary(f => f.Id, f => f.Damage!, StringComparer.Ordinal);
        var plan = RecoveryPlan.Build(found, known, services.Time.GetUtcNow());
        var servers = from program in programs
                      let volume = SharePaths.VolumeOfServer(program.Id)
                      where volume is not null
                      select new RecoveredVolumeUser(program.Id, program.Exit is null, [volume]);
        services.Volumes.Recover(
            [.. servers, .. plan.Keep.Select(k => new RecoveredVolumeUser(
                k.Container.Id, known.TryGetValue(k.Container.Id, out var record)
                    && record.Exit is null, [.. k.Container.Volumes.Where(v => v.IsInStore).Select(v => v.Name)]))]);
        foreach (var id in plan.Remove)
            await RemoveLeftoverAsync(id, damaged.GetValueOrDefault(id), stop);

        // Write the exits to disk before the runtime forgets them.
        foreach (var taken in plan.Keep.Where(k => k.Changed))
            Record(taken.Container.Id, taken.State);
        foreach (var id in plan.Forget)
            await ForgetExitAsync(id, stop);
        return plan;
    }

    /// <summary>Claims the image again, because the image store may have been restored from an older state.</summary>
    internal async Task HoldImageAsync(StoredContainer container, CancellationToken stop)
    {
        try
        {
            await services.Images.AcquireLayersAsync(container.ImageId, container.Id, stop);
        }
        catch (ImageException gone) when (gone.Fault == ImageFault.NotFound && container.Config.Labels.ContainsKey(TaskLabels.TaskId))
        {
            // The task has ended, and its image has given way on a full disk.
        }
        catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
        {
            services.Log.ContainerWorkFailed(e, container.Id, "claiming its image");
        }
    }

    private FoundContainer Read(string id)
    {
        var directory = new ContainerDirectory(services.Root, id);
        try
        {
            return new FoundContainer(id, directory.ReadContainer(), ReadState(directory, id));
        }
        catch (InvalidDataException damage)
        {
            return new FoundContainer(id, null, null) { Damage = damage.Message };
        }
    }

    private StoredState? ReadState(ContainerDirectory directory, string id)
    {
        try
        {
            return directory.ReadState();
        }
        catch (InvalidDataException damage)
        {
            services.Log.ContainerWarning(id, $"its last state cannot be read and is ignored ({damage.Message})");
            return null;
        }
    }

    /// <summary>
    /// Logs a failed write, such as on a full disk, because the containers must be taken over anyway. The next start finds the same state
    /// again.
    /// </summary>
    private void Record(string id, StoredState state)
    {
        try
        {
            new ContainerDirectory(services.Root, id).Write(state);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            services.Log.NotRecorded(id, e.Message);
        }
    }

    private async Task ForgetExitAsync(string id, CancellationToken stop)
    {
        try
        {
            await services.Runtime.DeleteAsync(id, stop);
        }
        catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
        {
            services.Log.LeftoverStays(e, id);
        }
    }

    /// <param name="id">A container without a readable record.</param>
    /// <param name="damage">Why its record cannot be read; the container's files are then kept for the operator. Null: it has no record,
    /// and its files are deleted.</param>
    private async Task RemoveLeftoverAsync(string id, string? damage, CancellationToken stop)
    {
        try
        {
            await services.Runtime.DeleteAsync(id, stop);
            await services.Networks.DetachAsync(id, stop);
            await services.Images.ReleaseAsync(id, stop);
            var directory = new ContainerDirectory(services.Root, id);
            if (damage is null)
            {
                directory.Delete();
                return;
            }

            directory.UnmountShm();
            services.Unreadable.Move(directory.Root, $"container {id}", damage);
        }
        catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
        {
            services.Log.LeftoverStays(e, id);
        }
    }
}
