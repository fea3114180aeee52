using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Names;
using Orchestrator.Cli.Commands.Terminals;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Containers;

/// <summary><c>orch exec</c>: runs another program in a running container.</summary>
internal static class ContainerExecCommand
{
    internal static Command Create(Shell shell)
    {
        var detach = Flags.Switch("--detach", "Detached mode: run command in the background", "-d");
        var keys = Flags.Text("--detach-keys", "Override the key sequence for detaching a container");
        var env = Flags.List("--env", "Set environment variables", "list", "-e");
        var envFile = Flags.List("--env-file", "Read in a file of environment variables", "list");
        var interactive = Flags.Switch("--interactive", "Keep STDIN open even if not attached", "-i");
        var privileged = Flags.Switch("--privileged", "Give extended privileges to the command");
        var tty = Flags.Switch("--tty", "Allocate a pseudo-TTY", "-t");
        var user = Flags.Text("--user", "Username or UID (format: \"<name|uid>[:<group|gid>]\")", "string", "-u");
        var workdir = Flags.Text("--workdir", "Working directory inside the container", "string", "-w");
        var name = Flags.One("CONTAINER");
        var words = new Argument<string[]>("COMMAND") { Arity = ArgumentArity.OneOrMore };
        return new Command("exec", "Execute a command in a running container, or in a service's only task").WithAction(
            shell, [detach, keys, env, envFile, interactive, privileged, tty, user, workdir, name, words], async (call, stop) =>
        {
            var attached = !call.Get(detach);
            var detachKeys = ContainerAttachment.ReadKeys(call.Get(keys));
            if (attached && call.Get(interactive))
                ContainerAttachment.CheckTerminal(call.Shell, call.Get(tty));
            var request = new ExecCreateRequest
            {
                Cmd = call.Get(words),
                AttachStdin = attached && call.Get(interactive),
                AttachStdout = attached,
                AttachStderr = attached,
                Tty = call.Get(tty),
                Privileged = call.Get(privileged),
                User = call.Get(user),
                WorkingDir = call.Get(workdir),
                DetachKeys = call.Get(keys),
                Env = FlagValues.Variables(
                    [], [.. EnvFileFlag.Read(call, call.Get(envFile)), .. call.Get(env) ?? []], call.Shell.Environment),
                ConsoleSize = call.Get(tty) && call.Shell.IsTerminal ? WindowSize.Measure(call.Shell) : [],
            };
            var id = await CreateAsync(call, call.Get(name), request, stop);
            var start = new ExecStartRequest { Detach = call.Get(detach), Tty = request.Tty, ConsoleSize = request.ConsoleSize };
            if (start.Detach)
            {
                await StartDetachedAsync(call, id, start, stop);
                return 0;
            }

            if (await AttachAsync(call, id, request, start, detachKeys, stop))
                return 0;
            var exec = await call.Client.GetAsync<ExecInspect>($"/exec/{id}/json", stop);
            return exec.ExitCode ?? (exec.Running ? 0 : 1);
        });
    }

    /// <summary>Returns the exec's id. The program may change data, so only a service's full name stands for its container.</summary>
    private static async Task<string> CreateAsync(Invocation call, string name, ExecCreateRequest request, CancellationToken stop)
    {
        try
        {
            return await SendAsync(name);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            if (await call.FindContainerAsync(name, stop) is { } container)
                return await SendAsync(container);
            throw;
        }

        async Task<string> SendAsync(string container)
        {
            var path = $"/containers/{EngineClient.Name(container)}/exec";
            var created = await call.Client.SendAsync<ExecCreateRequest, IdReply>(HttpMethod.Post, path, request, stop);
            return created.Id;
        }
    }

    private static async Task StartDetachedAsync(Invocation call, string id, ExecStartRequest start, CancellationToken stop)
    {
        try
        {
            await call.Client.SendAsync(HttpMethod.Post, $"/exec/{id}/start", start, stop);
        }
        catch (EngineException e) when (RunCommand.Code(e.Message) is 126 or 127)
        {
            throw new CommandException(CommandLine.Message(e, call.Typed), RunCommand.Code(e.Message));
        }
    }

    /// <summary>Returns true if the user detached before the program ended.</summary>
    private static async Task<bool> AttachAsync(
        Invocation call, string id, ExecCreateRequest request, ExecStartRequest start, DetachKeys keys, CancellationToken stop)
    {
        await using var connection = await call.Client.HijackAsync($"/exec/{id}/start", ModelJson.Write(start), stop);
        await using var window = request.Tty && call.Shell.IsTerminal ? new WindowSize(call, $"/exec/{id}/resize") : null;
        return await new StdioSession(call.Shell, connection, request.Tty ? keys : null)
        {
            Tty = request.Tty,
            HasInput = request.AttachStdin,
            Output = request.Tty && call.Shell.IsTerminal ? new ExecErrorStream(call.Shell.RawOut) : call.Shell.RawOut,
            Error = call.Shell.ErrorIsTerminal ? new ExecErrorStream(call.Shell.RawError) : call.Shell.RawError,
        }.RunAsync(stop);
    }
}
