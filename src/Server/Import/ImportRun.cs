using System.Text;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Server.Import.Plans;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Server.Import.Transfer;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Server.Import;

/// <summary>Carries out a plan. All that takes time is done while Docker still runs the services.</summary>
internal sealed class ImportRun(ImportSession session)
{
    internal const string NextSteps = "Go back to Docker: orch swarm import --back. Make the import final: orch swarm import --finish";

    private readonly TargetCluster cluster = new(session);
    private readonly ImageCopier images = new(session, new(session.Call, session.Record.SendsLogins));
    private long? stoppedAt;

    /// <summary>Changes nothing.</summary>
    /// <param name="given">Nodes by host.</param>
    internal async Task<(SourceSnapshot Source, ImportSteps Steps)> PlanAsync(
        IReadOnlyDictionary<string, string> given, CancellationToken stop)
    {
        var source = await session.Source.ReadAsync(stop);
        var target = await cluster.ReadAsync(stop);
        var located = await Concurrent.MapAsync(ImageTransferPlan.Locate(source), image => images.AskRegistryAsync(image, stop));
        return (source, await cluster.CheckAsync(ImportPlan.Plan(source, target, located, given, HelperImage.Machine), target, stop));
    }

    /// <summary>A failure or Ctrl-C before the first service is created here leaves Docker running them all.</summary>
    internal async Task<int> RunAsync(SourceSnapshot source, ImportSteps steps, CancellationToken stop)
    {
        var reader = steps.Secrets.Any(secret => secret.Data is null)
            ? SwarmSnapshotPlan.FindSecretHost(source, HelperImage.Machine)
            : null;
        session.Save(session.Record with
        {
            Addresses = session.Docker.Addresses.ToDictionary(StringComparer.Ordinal),
            HelperHosts = [.. steps.Volumes.Select(volume => volume.Host).Concat(steps.AnonymousVolumes.Select(volume => volume.Host))
                .Append(reader?.Id).OfType<string>().Distinct()],
            Workloads = source.Workloads, Volumes = steps.Volumes, Labels = steps.Labels, Objects = TargetCluster.PathsOf(steps),
            Services = [],
        });
        try
        {
            await CopyAsync(source, steps, stop);
        }
        catch (Exception e)
        {
            session.Warn(
                e is OperationCanceledException ? "the import was interrupted, and is undone" : "the import has failed, and is undone");
            try
            {
                await new ImportReturn(session).UndoAsync(CancellationToken.None);
            }
            catch (Exception second) when (ImportSession.IsFailure(second))
            {
                throw new CommandException((e is OperationCanceledException ? "" : $"{ImportSession.Describe(e)}\n")
                    + $"Undoing the import has failed: {ImportSession.Describe(second)}\nRetry: orch swarm import --back");
            }

            session.Report(
                "Docker runs the services. Repeat the command to resume with the copies, or delete them: orch swarm import --back");
            throw;
        }

        return await StartAsync(stop);
    }

    /// <summary>Creates the services and waits for them. Their data is in place.</summary>
    internal async Task<int> StartAsync(CancellationToken stop)
    {
        try
        {
            session.Report("Starting the services in this cluster");
            await cluster.CreateServicesAsync(CancellationToken.None);
            session.Save(session.Record with { Phase = ImportPhase.Running });
            var awaited = (await cluster.ImportedAsync(stop))
                .Where(service => session.Record.Services.Any(s => s.WasRunning && s.Name == service.Spec.Name))
                .Select(service => service.Id.Value);
            var code = await new ServiceWaiter(session.Call) { IsScaling = true }.WaitAsync([.. awaited], "orch service ls", stop);
            session.Report(code != 0 ? "The services and their data are in this cluster, but not all of them run."
                : stoppedAt is { } since
                    ? $"All services run in this cluster, {session.Time.GetElapsedTime(since).TotalSeconds:0.0} s after their stop began."
                    : "All services run in this cluster.");
            session.Report(NextSteps);
            return code;
        }
        catch (Exception e) when (ImportSession.IsFailure(e) && session.Record.Phase == ImportPhase.Starting)
        {
            throw new CommandException($"{ImportSession.Describe(e)}\nThe services are stopped in Docker, and not all of them exist here. "
                + "Repeat the command, or go back: orch swarm import --back");
        }
        finally
        {
            await session.RemoveHelpersAsync();
        }
    }

    private async Task CopyAsync(SourceSnapshot source, ImportSteps steps, CancellationToken stop)
    {
        IReadOnlyDictionary<string, byte[]> values = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        if (steps.Secrets.Count > 0)
        {
            session.Report("Reading the secrets");
            values = await session.Source.ReadSecretsAsync(source, [.. steps.Secrets.Select(secret => secret.Name)], session.Helper, stop);
        }

        session.Report("Creating the labels, networks, secrets and configs");
        await cluster.PrepareAsync(steps, values, stop);
        var specs = await images.CopyAsync(steps, stop);
        await images.DownloadAsync(steps, specs, stop);
        var volumes = new VolumeCopier(session, steps.Volumes, CopyDirection.ToOrch);
        await Task.WhenAll(volumes.OpenInDockerAsync(stop), volumes.OpenInOrchAsync(stop));
        await volumes.ProtectAsync(steps.AnonymousVolumes, stop);
        await volumes.PreCopyAsync(stop);
        if (ImportPlan.FindChange(source, await session.Source.ReadAsync(stop)) is { } changed)
            throw new CommandException($"{changed} has changed in Docker since the plan was made");

        session.Save(session.Record with
        {
            Phase = ImportPhase.Stopping,
            Services = [.. steps.Services.Zip(
                specs, (was, spec) => new ImportedService(spec.Name, Encoding.UTF8.GetString(ModelJson.Write(spec)), was.IsRunning))],
        });
        session.Report("Stopping the services in Docker");
        stoppedAt = session.Time.GetTimestamp();
        await session.Source.StopAsync(source.Workloads, stop);
        await volumes.CopyFinalAsync(stop);
        session.Save(session.Record with { Phase = ImportPhase.Starting });
    }
}
