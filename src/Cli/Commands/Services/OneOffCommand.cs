using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Containers;
using Orchestrator.Cli.Commands.Terminals;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Cli.Commands.Services;

/// <summary><c>orch service run SERVICE -- COMMAND</c>: runs a command in a new container that is made like the service's tasks.</summary>
internal sealed class OneOffCommand
{
    /// <summary>The exit code when the command's result is not known, as of <c>orch run</c>.</summary>
    private const int Lost = 125;

    private readonly Option<bool> interactive = Flags.Switch("--interactive", "Pass standard input to the command", "-i");
    private readonly Option<bool> tty = Flags.Switch("--tty", "Allocate a pseudo-TTY for the command", "-t");
    private readonly Option<string[]> env = Flags.List(
        "--env", "Set an environment variable: NAME=VALUE, or NAME to use the value from this shell", "list", "-e");
    private readonly Option<string?> user = Flags.Text("--user", "Run the command as this user (format: <name|uid>[:<group|gid>])", "string", "-u");
    private readonly Option<string?> entrypoint = Flags.Text("--entrypoint", "Override the entrypoint; \"\" runs the command directly");

    private readonly Argument<string[]> words = new("COMMAND")
    {
        Arity = ArgumentArity.ZeroOrMore, Description =
            "After --: a one-off command to run with the service's image, environment variables, secrets and volumes",
    };

    /// <summary>They follow the argument <c>SERVICE</c>.</summary>
    internal IEnumerable<Symbol> Symbols => [env, interactive, tty, user, entrypoint, words];

    /// <param name="jobOptions">The options that have a meaning only for the run of a job.</param>
    /// <exception cref="CommandException">The options of both forms are mixed.</exception>
    internal bool IsRequested(Invocation call, IEnumerable<Option> jobOptions)
    {
        var hasCommand = call.Get(words) is { Length: > 0 } || call.Get(entrypoint) is { Length: > 0 };
        return (hasCommand ? jobOptions : Symbols.OfType<Option>()).FirstOrDefault(call.Has) is not { } other ? hasCommand
            : throw new CommandException(hasCommand
                ? $"{other.Name} applies to job runs, not to one-off commands"
                : $"{other.Name} needs a command: orch service run {other.Name} SERVICE -- COMMAND");
    }

    internal async Task<int> RunAsync(Invocation call, string service, CancellationToken stop)
    {
        var request = new OneOffRequest
        {
            Command = call.Get(words), Entrypoint = call.Get(entrypoint), Tty = call.Get(tty), OpenStdin = call.Get(interactive),
            Env = call.Get(env) is { Length: > 0 } given ? FlagValues.Variables([], given, call.Shell.Environment) : null,
            User = call.Get(user),
            ConsoleSize = call.Get(tty) && call.Shell.IsTerminal ? WindowSize.Measure(call.Shell) : [],
        };
        if (request.OpenStdin)
            ContainerAttachment.CheckTerminal(call.Shell, request.Tty);
        await using var connection = await call.Client.HijackAsync(
            $"/orch/services/{EngineClient.Name(service)}/command", ModelJson.Write(request), stop);
        await using var node = new RelayChannel(connection.Stream);
        RelayFrame? frame;
        while ((frame = await node.ReadAsync(stop)) is { Kind: RelayFrameKind.Notice })
            await call.WarnAsync([frame.Text]);
        if (frame?.Kind == RelayFrameKind.Started)
            frame = await AttachAsync(call.Shell, request, node, stop);
        return frame switch
        {
            null => throw new CommandException("the connection to the command's node broke, which stops the command", Lost),
            { Text: "" } => frame.Number,
            _ => throw new CommandException(ControlCharacters.Escape(frame.Text), frame.Number),
        };
    }

    /// <summary>Returns the node's last frame; null if the connection broke.</summary>
    private static async Task<RelayFrame?> AttachAsync(Shell shell, OneOffRequest request, RelayChannel node, CancellationToken stop)
    {
        using var raw = request is { Tty: true, OpenStdin: true } ? new RawTerminal(shell) : null;
        await using var signals = new SignalProxy(shell, signal => node.SendAsync(RelayFrameKind.Signal, signal), endsOnHangup: true);
        await using var window = request.Tty && shell.IsTerminal
            ? new WindowSize(shell, (rows, columns, _) => node.SendAsync(RelayFrameKind.Resize, (rows << 16) | columns))
            : null;

        // A pending read of standard input cannot be cancelled, so only a failure of this task is awaited.
        var input = request.OpenStdin ? SendInputAsync(shell, node) : Task.CompletedTask;
        var output = PrintAsync(shell, node, stop);
        if (await Task.WhenAny(input, output) is { IsFaulted: true } failed)
            await failed;
        return await output;
    }

    private static async Task<RelayFrame?> PrintAsync(Shell shell, RelayChannel node, CancellationToken stop)
    {
        RelayFrame? frame;
        while ((frame = await node.ReadAsync(stop)) is { Kind: RelayFrameKind.Data or RelayFrameKind.Stderr })
            await (frame.Kind == RelayFrameKind.Data ? shell.RawOut : shell.RawError).WriteAsync(frame.Payload, stop);
        return frame;
    }

    private static async Task SendInputAsync(Shell shell, RelayChannel node)
    {
        await using var input = shell.OpenInput();
        await node.SendAllAsync(input, RelayFrameKind.Data, CancellationToken.None);
        await node.SendAsync(RelayFrameKind.End);
    }
}
