using System.CommandLine;
using Orchestrator.Cli.Commands.Terminals;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary>
/// The flags that <c>run</c> and <c>create</c> share. Each subject has a type of its own, which adds its fields to the request.
/// </summary>
internal sealed class RunFlags
{
    private readonly Option<string?> name = Flags.Text("--name", "Assign a name to the container");
    private readonly Option<string?> platform = Flags.Text("--platform", "Set platform if the daemon is multi-platform capable");
    private readonly Option<string?> pull = Flags.Text("--pull", "Pull image before running (always, missing, never)");
    private readonly Option<bool> quiet = Flags.Switch("--quiet", "Suppress the pull output", "-q");
    private readonly Option<string?> cidFile = Flags.Text("--cidfile", "Write the container ID to the file");
    private readonly Option<bool> remove = Flags.Switch(
        "--rm", "Automatically remove the container and its associated anonymous volumes when it exits");
    private readonly Option<string?> restart = Flags.Text(
        "--restart", "Restart policy to apply when a container exits (no, always, unless-stopped, on-failure[:max])");
    private readonly Option<string?> logDriver = Flags.Text("--log-driver", "Logging driver for the container");
    private readonly Option<string[]> logOpt = Flags.List("--log-opt", "Log driver options", "list");
    private readonly Option<string?> runtime = Flags.Text(
        "--runtime", "Runtime to use for this container (only runc, Docker's default, is accepted)");
    private readonly Argument<string> image = Flags.One("IMAGE");
    private readonly Argument<string[]> words = new("COMMAND") { Arity = ArgumentArity.ZeroOrMore };
    private readonly StreamFlags streams = new();
    private readonly ProgramFlags program = new();
    private readonly StorageFlags storage = new();
    private readonly IsolationFlags isolation = new();
    private readonly LimitFlags limits = new();
    private readonly NetworkFlags network = new();
    private readonly RefusedFlags refused = new(
        ("--use-api-socket!", "orch does not mount the daemon's socket: bind-mount it yourself, if you trust the container with the host"));

    internal IEnumerable<Symbol> All =>
    [
        name, platform, pull, quiet, cidFile, .. streams.All, .. program.All, remove, restart, logDriver, logOpt,
        .. storage.All, .. isolation.All,
        .. limits.All, .. network.All, runtime, .. refused.All, .. NoOpFlags.ForContainers, image, words,
    ];

    internal bool Tty(Invocation call) => streams.Tty(call);

    internal bool Removes(Invocation call) => call.Get(remove);

    /// <param name="detached">The caller does not attach to the container: <c>run -d</c>.</param>
    /// <exception cref="CommandException">A flag's value is invalid, or orch does not support the flag.</exception>
    internal ContainerRequest Read(Invocation call, bool detached)
    {
        refused.Refuse(call);
        if (call.Get(runtime) is { } other && other is not ("" or "runc" or "io.containerd.runc.v2"))
            throw new CommandException($"--runtime {other} cannot be used: orch runs containers itself and has no other runtimes");
        var pullPolicy = FlagValues.OneOf(call, pull, "always", "missing", "never") ?? "missing";
        var idFile = IdFile(call);
        var attached = streams.Attached(call, detached);
        var host = new HostConfig
        {
            AutoRemove = call.Get(remove),
            RestartPolicy = Restart(call.Get(restart)),
            LogConfig = !call.Has(logDriver) && !call.Has(logOpt) ? null : new LogConfig
            {
                Type = call.Get(logDriver) ?? "",
                Config = FlagValues.Pairs(new Dictionary<string, string>(), call.Get(logOpt)),
            },
            ConsoleSize = Tty(call) && call.Shell.IsTerminal ? WindowSize.Measure(call.Shell) : [],
        };
        var body = new ContainerCreateRequest
        {
            Image = call.Get(image),
            Cmd = call.Get(this.words) is { Length: > 0 } words ? words : null,
            HostConfig = limits.Apply(call, isolation.Apply(call, host)),
        };
        body = streams.Apply(call, attached, body);
        body = program.Apply(call, body);
        body = storage.Apply(call, body);
        return new ContainerRequest
        {
            Name = call.Get(name),
            Platform = call.Get(platform),
            Pull = pullPolicy,
            Quiet = call.Get(quiet),
            CidFile = idFile,
            Attached = attached,
            Body = network.Apply(call, body),
        };
    }

    private string? IdFile(Invocation call)
    {
        if (call.Get(cidFile) is not { } file)
            return null;
        var path = Path.GetFullPath(file, call.Shell.Folder);
        if (File.Exists(path))
            throw new CommandException($"container ID file found, make sure the other container isn't running or delete {file}");
        return Directory.Exists(Path.GetDirectoryName(path))
            ? path
            : throw new CommandException($"failed to create the container ID file {file}: its directory does not exist");
    }

    private static ContainerRestartPolicy? Restart(string? text)
    {
        if (text is null)
            return null;
        var parts = text.Split(':', 2);
        if (parts.Length == 1)
            return new ContainerRestartPolicy { Name = parts[0] };
        return parts[0] == "on-failure" && int.TryParse(parts[1], System.Globalization.CultureInfo.InvariantCulture, out var max)
            && max >= 0
            ? new ContainerRestartPolicy { Name = parts[0], MaximumRetryCount = max }
            : throw new CommandException($"invalid restart policy '{text}': only on-failure takes a number, as in on-failure:3");
    }
}
