using System.CommandLine;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary>The container's program: its environment, user, entrypoint, stop signal and health check; and the container's labels.</summary>
internal sealed class ProgramFlags
{
    private readonly Option<string[]> env = Flags.List("--env", "Set environment variables", "list", "-e");
    private readonly Option<string[]> envFile = Flags.List("--env-file", "Read in a file of environment variables", "list");
    private readonly Option<string[]> label = Flags.List("--label", "Set meta data on a container", "list", "-l");
    private readonly Option<string[]> labelFile = Flags.List("--label-file", "Read in a line delimited file of labels", "list");
    private readonly Option<string?> user = Flags.Text("--user", "Username or UID (format: <name|uid>[:<group|gid>])", "string", "-u");
    private readonly Option<string?> workdir = Flags.Text("--workdir", "Working directory inside the container", "string", "-w");
    private readonly Option<string?> entrypoint = Flags.Text("--entrypoint", "Overwrite the default ENTRYPOINT of the image");
    private readonly Option<string?> stopSignal = Flags.Text("--stop-signal", "Signal to stop the container");
    private readonly Option<string?> stopTimeout = Flags.Text("--stop-timeout", "Timeout (in seconds) to stop a container", "int");
    private readonly HealthFlags health = new();

    internal IEnumerable<Option> All => [env, envFile, label, labelFile, user, workdir, entrypoint, stopSignal, stopTimeout, .. health.All];

    internal ContainerCreateRequest Apply(Invocation call, ContainerCreateRequest request) => request with
    {
        Entrypoint = call.Get(this.entrypoint) is { } entrypoint ? [entrypoint] : null, // an empty text removes the image's entrypoint
        User = call.Get(user),
        WorkingDir = call.Get(workdir),
        Env = FlagValues.Variables([], [.. EnvFileFlag.Read(call, call.Get(envFile)), .. call.Get(env) ?? []], call.Shell.Environment),
        Labels = FlagValues.Pairs(FileLabels(call), call.Get(label)),
        StopSignal = call.Get(stopSignal),
        StopTimeout = (int?)FlagValues.Integer(call, stopTimeout),
        Healthcheck = health.Apply(call, old: null),
    };

    private IReadOnlyDictionary<string, string> FileLabels(Invocation call)
    {
        IReadOnlyDictionary<string, string> labels = new Dictionary<string, string>();
        foreach (var path in call.Get(labelFile) ?? [])
            labels = FlagValues.Pairs(labels,
                [.. EnvFileFlag.Lines(call.Shell, "--label-file", path).Select(l => l.Trim()).Where(l => l.Length > 0 && l[0] != '#')]);
        return labels;
    }
}
