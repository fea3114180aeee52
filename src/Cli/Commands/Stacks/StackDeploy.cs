using System.CommandLine;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Previews;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary><c>orch stack deploy</c>: reads the flags and the project's folder, and runs the <see cref="DeployPipeline"/>.</summary>
internal static class StackDeploy
{
    internal static Command Create(Shell shell)
    {
        var files = new StackFileFlags();
        var data = Flags.Text("--data-from", "Restore the latest backups of this other stack into the stack's new volumes", "stack");
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the stack services to converge", "-d");
        var dryRun = Flags.Switch("--dry-run", "Show what the deploy would change, without changing anything");
        var exitCode = Flags.Switch("--exit-code", "With --dry-run, exit with 2 if the deploy would change something");
        var expire = PreviewDeploy.ExpireFlag();
        var consent = new ConsentFlags();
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
                consent.Accept, files.Files, data, detach, dryRun, files.EnvFiles, exitCode, expire, consent.Force, only, files.Profiles,
                prune, pull, quiet, resolve, auth, name,
            ],
            async (call, stop) =>
        {
            var (began, prompt) = (shell.Time.GetTimestamp(), consent.Read(call));
            if (call.Has(only) && call.Get(prune))
                throw new CommandException("conflicting options: --only cannot be used with --prune");
            if (call.Get(exitCode) && !call.Get(dryRun))
                throw new CommandException("--exit-code needs --dry-run");
            var tags = new TagOptions(FlagValues.OneOf(call, resolve, "always", "changed", "never") ?? "always") { Pulls = call.Get(pull) };
            if (tags is { Pulls: true, AsksRegistries: false })
                throw new CommandException("conflicting options: --pull cannot be used with --resolve-image never");
            var lifetime = PreviewDeploy.ReadLifetime(call, expire, call.Get(name));
            var project = await ReadAsync(call, files.Read(call), call.Get(name), lifetime, call.Get(dryRun), stop);
            var options = new DeployOptions
            {
                Tags = tags, SendsCredentials = call.Get(auth), Prune = call.Get(prune), IsDryRun = call.Get(dryRun),
                Detach = call.Get(detach), Only = call.Get(only) ?? [], DataFrom = ReadSource(call.Get(data)),
            };
            await PreviewDeploy.WriteChangesAsync(call, project.File, call.Get(quiet));
            var terminal = new TerminalDeploy(call, options)
            {
                Prompt = prompt, Quiet = call.Get(quiet), Began = began, ExitsOnChange = call.Get(exitCode),
            };
            return await DeployPipeline.RunAsync(call, project, options, terminal, stop);
        });
    }

    /// <summary>The first stage for a folder, and for the commit that a watch has fetched into one.</summary>
    internal static async Task<Project> ReadAsync(
        Invocation call, StackFileFinder files, string? name, TimeSpan? lifetime, bool isDryRun, CancellationToken stop)
    {
        var (file, folder) = await StackFiles.ReadAsync(call, files, name, lifetime, repeatsWarnings: isDryRun, stop);
        var stack = Name(name ?? file.Name);
        return new(file with { Commit = StackCommit.Find(call.Shell, folder) }, stack, new(call.Shell, folder));
    }

    private static string? ReadSource(string? stack) => stack switch
    {
        null => null,
        "" => throw new CommandException("--data-from needs the name of a stack"),
        _ => Name(stack),
    };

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
