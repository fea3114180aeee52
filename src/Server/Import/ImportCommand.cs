using System.CommandLine;
using System.Security.Cryptography;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Server.Import.Plans;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Server.Import;

/// <summary><c>orch swarm import</c>: brings a Docker Swarm or a Compose project into this cluster, and back.</summary>
internal sealed class ImportCommand(Invocation call, ImportFlags flags, ImportRecordFile file)
{
    internal static Command Create(Shell shell)
    {
        var flags = new ImportFlags();
        return new Command("import", "Migrate a running Docker Swarm or Compose project to this cluster").WithAction(
            shell, flags.All, async (call, stop) =>
        {
            flags.Check(call);
            using var file = new ImportRecordFile(call.Config.Folder);
            var (command, open) = (new ImportCommand(call, flags, file), file.Read());
            if (call.Get(flags.From) is { } from)
                return await command.ImportAsync(from, open, stop);
            if (open is null)
                throw new CommandException(
                    $"no import is open ({file.Location} does not exist). Start one: orch swarm import --from DOCKER_HOST");
            if (call.Get(flags.Back) || call.Get(flags.Finish))
                return await command.EndAsync(open, stop);
            await shell.Out.WriteLineAsync($"{Status(open)}");
            return 0;
        });
    }

    private static string Status(ImportRecord record) => $"The import from {record.From} " + record.Phase switch
    {
        ImportPhase.Running => $"runs in this cluster. {ImportRun.NextSteps}",
        ImportPhase.Returning or ImportPhase.Resuming =>
            "was interrupted while it was being undone. To finish undoing it: orch swarm import --back",
        _ => $"was interrupted, and Docker's services {(record.Phase == ImportPhase.Preparing ? "run" : "may be stopped")}. "
            + "Repeat its command, or undo it: orch swarm import --back",
    };

    private static IImportSource SourceOf(ImportRecord record, DockerHosts docker, IReadOnlyList<string> stacks, TimeProvider time) =>
        record.Project is { } project ? new ComposeSource(docker, project) : new SwarmSource(docker, stacks, time);

    private async Task<int> ImportAsync(string from, ImportRecord? open, CancellationToken stop)
    {
        var (project, isDryRun) = (call.Get(flags.Project), call.Get(flags.DryRun));
        if (open is not null && (isDryRun || open.Phase > ImportPhase.Starting || open.From != from || open.Project != project))
            throw new CommandException(Status(open));
        var cluster = await ClusterAsync(open, stop);
        var addresses = ImportFlags.Pairs(call, flags.Addresses);
        if (open is not null)
        {
            using var former = new DockerHosts(call.Shell, from, open.Addresses);
            var interrupted = new ImportSession(call, file, open, former, SourceOf(open, former, [], call.Shell.Time));
            if (open.Phase == ImportPhase.Starting)
                return await new ImportRun(interrupted).StartAsync(stop);
            interrupted.Report("Undoing the interrupted import first");
            await new ImportReturn(interrupted).UndoAsync(stop);
            open = interrupted.Record;
        }

        using var docker = new DockerHosts(call.Shell, from, addresses);
        await CheckSourceAsync(docker, cluster, project, addresses.Keys, stop);
        var record = new ImportRecord
        {
            Id = open?.Id ?? RandomNumberGenerator.GetHexString(12, lowercase: true), Cluster = cluster, From = from, Project = project,
            Phase = ImportPhase.Preparing, SendsLogins = call.Get(flags.Logins), Addresses = addresses, Volumes = open?.Volumes ?? [],
            HelperHosts = [], Workloads = [], Labels = [], Objects = [], Services = [],
        };
        var run = new ImportRun(new(call, file, record, docker, SourceOf(record, docker, call.Get(flags.Stacks) ?? [], call.Shell.Time)));
        var (source, steps) = await run.PlanAsync(ImportFlags.Pairs(call, flags.Map), stop);
        foreach (var line in ImportText.Describe(source, steps))
            await call.Shell.Out.WriteLineAsync($"{line}");
        if (docker.PlainAddresses.ToList() is [_, ..] plain)
            await call.WarnAsync([$"WARNING: secrets and volumes cross the network without TLS from {ImportText.Join(plain)}"]);
        if (steps.Problems.Count > 0)
            throw new CommandException(
                $"The import cannot start:\n{string.Join('\n', steps.Problems.Select(p => $"  - {ControlCharacters.Escape(p)}"))}");
        if (isDryRun)
            return 0;
        await ConfirmAsync("Import?", stop);
        return await run.RunAsync(source, steps, stop);
    }

    private async Task<int> EndAsync(ImportRecord record, CancellationToken stop)
    {
        using var docker = new DockerHosts(call.Shell, record.From, record.Addresses);
        var session = new ImportSession(call, file, record, docker, SourceOf(record, docker, [], call.Shell.Time));
        if (call.Get(flags.Finish))
            return await FinishAsync(session, stop);
        var discards = ImportReturn.HasData(record.Phase) && (call.Get(flags.Discard) || record.DiscardsWrites);
        try
        {
            await ClusterAsync(record, stop);
        }
        catch (Exception e) when (e is EngineUnreachableException or EngineException { Status: >= 500 })
        {
            // Docker's services are started before this cluster is needed, unless it has their data.
            if (ImportReturn.HasData(record.Phase) && !discards)
                throw new CommandException(
                    $"{ImportSession.Describe(e)}\nTo go back without this cluster's data: orch swarm import --back --discard-writes");
        }

        if (ImportReturn.HasData(record.Phase))
        {
            var data = discards ? "Docker continues with the data that it had, WITHOUT the writes since the import."
                : "The volumes' data replaces the data in Docker, and is then deleted here.";
            await ConfirmAsync(
                $"The services go back to {record.From}, as they were at the import, and are removed here. {data}\nGo back?", stop);
        }

        if (discards)
            session.Save(record with { DiscardsWrites = true });
        await new ImportReturn(session).RunAsync(stop);
        return 0;
    }

    private async Task<int> FinishAsync(ImportSession session, CancellationToken stop)
    {
        var record = session.Record;
        if (record.Phase != ImportPhase.Running)
            throw new CommandException(Status(record));
        await ClusterAsync(record, stop);
        await ConfirmAsync(
            $"These are removed from {record.From}: {ImportText.Join(record.Workloads.Select(w => w.Name))}.\n"
            + "You cannot go back afterwards. Continue?", stop);
        try
        {
            foreach (var warning in await session.Source.RemoveAsync(record.Workloads, stop))
                session.Warn(warning);
        }
        catch (Exception e) when (e is EngineUnreachableException or EngineException { Status: 503 })
        {
            throw new CommandException(
                $"Docker at {record.From} cannot be read: {DockerHosts.Cause(e)}\nIf it is gone for good, delete {file.Location}");
        }

        await session.RemoveHelpersAsync();
        session.Close();
        session.Report("The import is finished. Docker keeps its volumes, images, networks, secrets and configs until you remove them.");
        return 0;
    }

    /// <summary>The id of the cluster that this client talks to.</summary>
    private async Task<string> ClusterAsync(ImportRecord? open, CancellationToken stop)
    {
        var url = call.Client.Address.Url;
        if ((await call.Client.GetAsync<VersionReply>("/version", stop)).Platform.Name != new VersionPlatform().Name)
            throw new CommandException(
                $"the daemon at {url} (set by {call.Client.Address.ChosenBy}) is not orch: specify an orch manager with -H");
        var id = (await call.Client.GetAsync<Swarm>("/swarm", stop)).Id;
        return open is null || open.Cluster == id ? id
            : throw new CommandException($"the open import from {open.From} is into the cluster {open.Cluster}, and {url} belongs to {id}");
    }

    private static async Task CheckSourceAsync(
        DockerHosts docker, string cluster, string? project, IEnumerable<string> named, CancellationToken stop)
    {
        DockerInfo info;
        try
        {
            info = await DockerInfo.ReadAsync(docker.Main, stop);
        }
        catch (EngineUnreachableException e)
        {
            throw new CommandException($"--from: cannot connect to Docker at {docker.From}: {DockerHosts.Cause(e)}");
        }

        if (project is null && info.IsManager)
        {
            if ((await docker.Main.GetAsync<Swarm>("/swarm", stop)).Id == cluster)
                throw new CommandException($"--from: {docker.From} is a manager of this cluster itself: specify Docker's daemon");
            var hosts = (await docker.Main.GetAsync<IReadOnlyList<Node>>("/nodes", stop)).Select(SwarmSnapshotPlan.HostOf).ToList();
            if (named.FirstOrDefault(name => !hosts.Exists(host => host.Id == name || host.Name == name)) is { } unknown)
                throw new CommandException(
                    $"--node {unknown}: the Swarm has only these nodes: {ImportText.Join(hosts.Select(host => host.Name))}");
            return;
        }

        var projects = await ComposeSource.ListAsync(docker.Main, stop);
        if (project is not null && projects.Contains(project))
            return;
        throw new CommandException(
            (project is null ? $"--from: {docker.From} is not a manager of a Swarm" : $"--project: {docker.From} has no project {project}")
            + (projects.Count > 0
                ? $". For one of its Compose projects, give --project: {ImportText.Join(projects)}"
                : ", and has no Compose containers"));
    }

    private async Task ConfirmAsync(string question, CancellationToken stop)
    {
        if (!call.Get(flags.Yes) && !await Confirmation.AskAsync(call, question, stop))
            throw new CommandException("Nothing was changed. To continue without confirmation, use --yes.");
    }
}
