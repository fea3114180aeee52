using System.Text;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Daemon.Offline;
using Orchestrator.Server.Import.Plans;
using Orchestrator.Server.Import.Transfer;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Server.Import;

/// <summary>The way back to Docker, from any phase. It can be repeated after a failure at any step.</summary>
internal sealed class ImportReturn(ImportSession session)
{
    private readonly TargetCluster cluster = new(session);
    private bool isDockerResumed;

    private ImportRecord Record => session.Record;

    /// <summary>Whether the newest data is in this cluster's volumes.</summary>
    internal static bool HasData(ImportPhase phase) => phase is ImportPhase.Starting or ImportPhase.Running or ImportPhase.Returning;

    internal async Task RunAsync(CancellationToken stop)
    {
        await session.RemoveHelpersAsync();
        try
        {
            if (HasData(Record.Phase))
                await (Record.DiscardsWrites ? DiscardAsync(stop) : CopyBackAsync(stop));
            await ResumeAsync([HelperOperation.Discard], CancellationToken.None);
        }
        catch (Exception e) when (Record.Phase == ImportPhase.Returning && !isDockerResumed
            && (e is OperationCanceledException || ImportSession.IsFailure(e)))
        {
            session.Warn(
                "the import is only partly undone, and the services may be stopped on both sides. Repeat: orch swarm import --back");
            throw;
        }
        finally
        {
            await session.RemoveHelpersAsync();
        }

        session.Close();
        session.Report("The import is undone. The images that it has copied stay in this cluster.");
    }

    /// <summary>Undoes an import whose services were never created here. The parts of its copies stay for the next attempt.</summary>
    internal async Task UndoAsync(CancellationToken stop)
    {
        try
        {
            await ResumeAsync([], stop);
        }
        finally
        {
            await session.RemoveHelpersAsync();
        }
    }

    private async Task CopyBackAsync(CancellationToken stop)
    {
        var volumes = await LocateVolumesAsync(stop);
        var copier = new VolumeCopier(session, volumes, CopyDirection.ToDocker);
        await copier.RequireNoDockerWriterAsync(stop);
        session.Save(Record with { HasCopiedBack = true, Volumes = volumes });
        await Task.WhenAll(copier.OpenInDockerAsync(stop), copier.OpenInOrchAsync(stop));
        await copier.PreCopyAsync(stop);
        var (phase, services) = (Record.Phase, await cluster.ImportedAsync(stop));
        session.Save(Record with { Phase = ImportPhase.Returning });
        try
        {
            await StopServicesAsync(stop);
            if ((await CurrentNodesAsync(stop)).Where((now, index) => now.Node != volumes[index].Node).FirstOrDefault() is { } moved)
                throw new CommandException($"volume {moved.Name} has moved to another node during the copy");
            await copier.CopyFinalAsync(stop);
        }
        catch (Exception e) when (phase != ImportPhase.Returning && (e is OperationCanceledException || ImportSession.IsFailure(e)))
        {
            await RestartServicesAsync(services, phase);
            throw;
        }

        await RemoveServicesAsync(CancellationToken.None);
    }

    /// <summary>After a failed copy, this cluster still has the newest data, so it serves until the next attempt.</summary>
    private async Task RestartServicesAsync(List<Service> services, ImportPhase phase)
    {
        session.Report("Starting the services in this cluster again");
        try
        {
            await Concurrent.EachAsync(services, service => session.Services.UpdateAsync(
                service.Id.Value, _ => Encoding.UTF8.GetString(ModelJson.Write(service.Spec)), CancellationToken.None));
            session.Save(Record with { Phase = phase });
        }
        catch (Exception e) when (ImportSession.IsFailure(e))
        {
            session.Warn($"the services cannot be started again: {ImportSession.Describe(e)}");
        }
    }

    /// <summary>This is also the way back from a cluster that does not respond.</summary>
    private async Task DiscardAsync(CancellationToken stop)
    {
        if (Record.HasCopiedBack)
        {
            var copier = new VolumeCopier(session, Record.Volumes, CopyDirection.ToDocker);
            await copier.OpenInDockerAsync(stop);
            await copier.RunInDockerAsync(HelperOperation.Discard, stop);
        }

        session.Save(Record with { Phase = ImportPhase.Returning, HasCopiedBack = false });
        try
        {
            await StopServicesAsync(stop);
            await RemoveServicesAsync(stop);
        }
        catch (Exception e) when (e is EngineUnreachableException or EngineException { Status: >= 500 })
        {
            await ResumeDockerAsync(stop);
            isDockerResumed = true;
            throw new CommandException(
                $"{ImportSession.Describe(e)}\nDocker runs the services again. This cluster may run them too, and hold their ports.\n"
                + "When it responds, remove them here: orch swarm import --back");
        }
    }

    /// <summary>
    /// The volumes on their present nodes. A missing one must not go back: its empty replacement would overwrite Docker's.
    /// </summary>
    private async Task<List<VolumeTransfer>> LocateVolumesAsync(CancellationToken stop)
    {
        var (volumes, present) = (await CurrentNodesAsync(stop), await cluster.VolumesAsync(stop));
        var problems = volumes.Where(volume => !present.Exists(p => p.Node == volume.Node && p.Volume.Name == volume.Name))
            .Select(volume => $"volume {volume.Name} cannot be copied back: node {volume.Node} does not respond, or no longer has it")
            .ToList();
        var others = (await cluster.ServicesAsync(stop))
            .Where(service => !service.Spec.Labels.ContainsKey(HelperImage.Label)
                && !Record.Services.Any(s => s.Name == service.Spec.Name));
        problems.AddRange(others.SelectMany(
            service => VolumeMounts.All(service.Spec.TaskTemplate).Where(mount => volumes.Exists(volume => volume.Name == mount.Source)),
            (service, mount) => $"service {service.Spec.Name} was not imported, but mounts the volume {mount.Source}: remove it first"));
        return problems.Count == 0 ? volumes : throw new CommandException(
            $"{string.Join('\n', problems)}\nTo go back to the data that Docker had at the import: "
                + "orch swarm import --back --discard-writes");
    }

    private async Task<List<VolumeTransfer>> CurrentNodesAsync(CancellationToken stop)
    {
        var owned = (await session.Orch.GetAsync<IReadOnlyList<VolumeOverview>>("/orch/volumes", stop))
            .ToDictionary(overview => overview.Volume.Name, overview => overview.Volume.Primary.Value, StringComparer.Ordinal);
        return [.. Record.Volumes.Select(v => v.IsOwned && owned.TryGetValue(v.Name, out var node) ? v with { Node = node } : v)];
    }

    private async Task StopServicesAsync(CancellationToken stop)
    {
        session.Report("Stopping the services in this cluster");
        await session.Services.StopAsync([.. (await cluster.ImportedAsync(stop)).Select(service => service.Id.Value)], stop);
    }

    private async Task RemoveServicesAsync(CancellationToken stop)
    {
        foreach (var service in await cluster.ImportedAsync(stop))
            await session.Orch.DeleteIfExistsAsync($"/services/{service.Id}", stop);
        session.Save(Record with { Phase = ImportPhase.Resuming });
    }

    private async Task ResumeDockerAsync(CancellationToken stop)
    {
        session.Report("Starting the services in Docker");
        foreach (var warning in await session.Source.ResumeAsync(Record.Workloads, stop))
            session.Warn(warning);
    }

    /// <summary>Starts Docker's services, and only then cleans up this cluster.</summary>
    /// <param name="operations">Further operations on this cluster's volumes.</param>
    private async Task ResumeAsync(List<HelperOperation> operations, CancellationToken stop)
    {
        if (Record.Phase != ImportPhase.Preparing)
        {
            await ResumeDockerAsync(stop);
            // Docker has all their data. Left here, it would count as this cluster's own at the next import.
            operations.Insert(0, HelperOperation.Clear);
        }

        if (Record.DiscardsWrites && Record.Volumes.Count > 0)
        {
            var names = Record.Volumes.Select(volume => volume.Name).Distinct();
            session.Warn($"these volumes stay on their nodes, with the writes that Docker does not have: {ImportText.Join(names)}");
        }
        else if (operations.Count > 0)
        {
            var present = await cluster.VolumesAsync(stop);
            var copier = new VolumeCopier(
                session, [.. Record.Volumes.Where(v => present.Exists(p => p.Node == v.Node && p.Volume.Name == v.Name))],
                CopyDirection.ToDocker);
            await copier.OpenInOrchAsync(stop);
            foreach (var operation in operations)
                await copier.RunInOrchAsync(operation, stop);
        }

        await cluster.RemoveObjectsAsync(stop);
        session.Save(Record with { Phase = ImportPhase.Preparing, Objects = [], Labels = [], Services = [] });
    }
}
