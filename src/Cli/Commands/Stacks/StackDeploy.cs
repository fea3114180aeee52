using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.Stacks.Mounts;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>The options of <c>orch stack deploy</c>.</summary>
internal sealed record DeployOptions
{
    /// <summary>Removes services, secrets and configs that the file no longer has.</summary>
    public bool Prune { get; init; }

    /// <summary>Consents to every loss, and to a second writer of a volume.</summary>
    public bool Force { get; init; }

    /// <summary>Prints no progress.</summary>
    public bool Quiet { get; init; }

    /// <summary>Does not wait until the services run.</summary>
    public bool Detach { get; init; }

    /// <summary>Replaces the time for which new tasks are watched.</summary>
    public TimeSpan? Monitor { get; init; }

    /// <summary>The services of the file that the deploy leaves as they are, by their keys.</summary>
    public IReadOnlyList<string> Skipped { get; init; } = [];

    /// <summary>The timestamp of the command's start. The cluster orders deploys by it, however long each one builds.</summary>
    public long? Began { get; init; }

    /// <inheritdoc cref="StackSpec.DataFrom"/>
    public string? DataFrom { get; init; }

    /// <summary>The folder from which mounted files are sent; null: none are.</summary>
    public ProjectFolder? Project { get; init; }
}

/// <summary>
/// <c>orch stack deploy</c>: reads the files, builds images, sends the whole stack in one request, and waits until its services run.
/// </summary>
internal static class StackDeploy
{
    private const string PortAdvice = "A port is published on every node, so only one service in the cluster can use it. Choose another "
        + "for this stack, as with \"${PORT:-8080}:80\", or give the service \"ports: !reset []\" in this stack's compose.orch.yml.";

    internal static Command Create(Shell shell)
    {
        var files = new StackFileFlags();
        var data = new DataFromFlag();
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the stack services to converge", "-d");
        var dryRun = Flags.Switch("--dry-run", "Show what the deploy would change, without changing anything");
        var expire = PreviewDeploy.ExpireFlag();
        var force = LossPrompt.ForceFlag();
        var only = Flags.List("--only", "Deploy only this service, and any migration that it needs", "list");
        var prune = Flags.Switch("--prune", "Prune services, secrets and configs that are no longer referenced");
        var pull = Flags.Switch("--pull", "Update every tag to its current image, even if pinned; fail if a registry cannot resolve a tag");
        var quiet = Flags.Quiet("Suppress progress output");
        var resolve = Flags.Text(
            "--resolve-image", "Query the registry to resolve image digest and supported platforms (\"always\", \"changed\", \"never\")");
        var auth = Flags.Switch("--with-registry-auth", "Send registry authentication details to the nodes");
        var name = new Argument<string?>("STACK")
        {
            Arity = ArgumentArity.ZeroOrOne, Description = "Name of the stack (default: 'name:' in the file)",
        };
        return new Command("deploy", "Deploy a new stack or update an existing stack").Also("up").WithAction(
            shell,
            [
                files.Files, data.Option, detach, dryRun, files.EnvFiles, expire, force, only, files.Profiles, prune, pull, quiet, resolve,
                auth, name,
            ],
            async (call, stop) =>
        {
            var began = shell.Time.GetTimestamp();
            if (call.Has(only) && call.Get(prune))
                throw new CommandException("conflicting options: --only cannot be used with --prune");
            var images = new StackImages(call, FlagValues.OneOf(call, resolve, "always", "changed", "never") ?? "always", call.Get(auth))
            {
                Pulls = call.Get(pull), Asks = !call.Get(dryRun) && new LossPrompt(call, call.Get(force)).Asks,
            };
            if (images is { Pulls: true, AsksRegistries: false })
                throw new CommandException("conflicting options: --pull cannot be used with --resolve-image never");
            var lifetime = PreviewDeploy.ReadLifetime(call, expire, call.Get(name));
            var (file, folder) = await StackFiles.ReadAsync(call, files.Read(call), call.Get(name), lifetime, stop);
            var stack = Name(call.Get(name) ?? file.Name);
            await RequireRunKeyAsync(call, file, stop);
            file = file with { Commit = await StackCommit.FindAsync(call, folder, stop) };
            var options = new DeployOptions
            {
                Prune = call.Get(prune), Force = call.Get(force), Quiet = call.Get(quiet), Detach = call.Get(detach),
                Project = new(shell, folder), Began = began, DataFrom = await data.ReadAsync(call, stop),
                Skipped = call.Get(only) is { Length: > 0 } names ? ServiceSelection.ListSkipped(file, stack, names) : [],
            };
            await PreviewDeploy.WriteChangesAsync(call, file, options);
            return await (call.Get(dryRun)
                ? StackDryRun.RunAsync(call, file, stack, images, options, stop)
                : RunAsync(call, file, stack, images, options, stop));
        });
    }

    internal static async Task<int> RunAsync(
        Invocation call, ComposeFile file, string stack, StackImages images, DeployOptions options, CancellationToken stop)
    {
        var output = options.Quiet ? TerminalWriter.Discard : call.Shell.Out;
        var wait = new ServiceWaiter(call) { Quiet = options.Quiet, Stack = stack, Period = options.Monitor };
        var (began, selection) = (options.Began ?? call.Shell.Time.GetTimestamp(), new ServiceSelection(file, stack, options.Skipped));
        var ownTasks = Flags.Filters(null, ("label", $"{StackSpec.NamespaceLabel}={stack}"));
        images.LaterRequests = options.Detach ? [] : ServiceWaiter.ListBaselineRequests(ownTasks);
        await call.WarnAsync(selection.ListWarnings());
        await images.SkipAsync(selection.Skipped, stack, stop);
        await images.BuildAsync(file, stack, output, stop);
        var spec = await images.ResolveAsync(StackConversion.Convert(file, stack, options.Prune), file, stack, stop);
        await DialectLine.WriteAsync(output, file, stack);
        var mounts = new MountPreparer(call, file, stack, options.Project)
        {
            Output = output, AsksRegistries = images.AsksRegistries, KnownVolumes = images.Volumes,
        };
        spec = await mounts.PrepareAsync(spec with { DataFrom = options.DataFrom }, selection, stop);
        var path = EngineClient.Query(
            selection.WithSkipped(images.WithUnresolved($"/orch/stacks/{EngineClient.Name(stack)}", file, stack)), ("steps", "1"),
            ("plan", "1"), ("exclusive", options.Detach ? null : "1"), ("monitor", ClusterWatch.Milliseconds(wait.Monitor)));
        var prompt = new LossPrompt(call, options.Force);
        var reply = await WithLocationsAsync(file, stack, prompt.SendAsync(
            path, query => DeployQueue.SendAsync(call, stack, options.Detach, () => SendAsync(query), stop), stop));
        await PlanText.WriteAsync(call, reply, output, stop);
        var code = options.Detach ? 0 : await wait.WaitAsync(reply, stop);
        if (code == 0)
            await PreviewDeploy.WriteUrlAsync(call, file, stack, reply);
        return code;

        async Task<StackReply> SendAsync(string query)
        {
            if (!options.Detach)
                await wait.RecordBaselineAsync(ownTasks, stop);
            var credentials = await images.CredentialsAsync(spec, stop);
            var waited = call.Shell.Time.GetElapsedTime(began);
            var target = EngineClient.Query(query, ("waited", ClusterWatch.Milliseconds(waited)));
            return await wait.SendAsync(
                spec, () => call.Client.SendAsync<StackSpec, StackReply>(HttpMethod.Put, target, spec, stop, credentials), stop);
        }
    }

    /// <summary>Waits for the manager's response to the spec that was made from the file.</summary>
    /// <exception cref="EngineException">
    /// The manager refused the stack. Each problem names the location in the file that causes it.
    /// </exception>
    internal static async Task<T> WithLocationsAsync<T>(ComposeFile file, string stack, Task<T> response)
    {
        try
        {
            return await response;
        }
        catch (EngineException refused) when (refused.Problems.Count > 0)
        {
            var locations = new SpecLocator(file, stack);
            var isPortTaken = refused.Status == 409 && refused.Problems.Any(problem => problem.Member == "EndpointSpec.Ports");
            Problem[] advice = isPortTaken ? [new("", PortAdvice)] : [];
            throw new EngineException(refused.Status, refused.Message, [.. refused.Problems.Select(locations.Locate), .. advice]);
        }
    }

    /// <summary>An older manager would drop the setting without a word, and run a seed again.</summary>
    private static async Task RequireRunKeyAsync(Invocation call, ComposeFile file, CancellationToken stop)
    {
        var (name, needed, _) = ClusterCapabilities.CompletedServices;
        var user = file.Services.FirstOrDefault(service => service.RunsAtEveryDeploy is not null);
        if (user is not null && await call.Client.ReadReleaseAsync(stop) < needed)
            throw new CommandException($"{user.At}: {name} needs orch {needed} on every manager: upgrade them first");
    }

    internal static string Name(string? name)
    {
        if (string.IsNullOrEmpty(name))
            throw new CommandException("the stack needs a name: orch stack deploy -c FILE NAME, or 'name:' in the file");
        return char.IsAsciiLetterOrDigit(name[0]) && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' or '.')
            ? name
            : throw new CommandException(
                $"invalid stack name: '{name}': use letters, digits, '.', '_' and '-', beginning with a letter or digit");
    }
}
