using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Containers.Creation;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers;

/// <summary><c>orch attach</c> and <c>orch start</c>, which attaches with <c>-a</c> and <c>-i</c>.</summary>
internal static class AttachCommand
{
    internal static Command Create(Shell shell)
    {
        var keys = Flags.Text("--detach-keys", "Override the key sequence for detaching a container");
        var noStdin = Flags.Switch("--no-stdin", "Do not attach STDIN");
        var proxy = Proxy();
        var name = Flags.One("CONTAINER");
        return new Command("attach", "Attach local standard input, output, and error streams to a running container").WithAction(
            shell, [keys, noStdin, proxy, name], async (call, stop) =>
        {
            var container = await InspectAsync(call, call.Get(name), stop);
            if (container.State.Status == ContainerRunState.Paused)
                throw new CommandException("cannot attach to a paused container, unpause it first");
            if (container.State.Restarting)
                throw new CommandException("cannot attach to a restarting container, wait until it is running");
            if (!container.State.Running)
                throw new CommandException("cannot attach to a stopped container, start it first");
            var stdin = !call.Get(noStdin) && container.Config.OpenStdin;
            if (stdin)
                ContainerAttachment.CheckTerminal(call.Shell, container.Config.Tty);
            var attachment = Make(container, stdin, call.Get(keys)) with { Proxies = call.Get(proxy) };
            return await attachment.JoinAsync(call, container.Id, stop);
        });
    }

    internal static Command Start(Shell shell)
    {
        var attach = Flags.Switch("--attach", "Attach STDOUT/STDERR and forward signals", "-a");
        var interactive = Flags.Switch("--interactive", "Attach container's STDIN", "-i");
        var keys = Flags.Text("--detach-keys", "Override the key sequence for detaching a container");
        var proxy = Proxy();
        var names = Flags.Several("CONTAINER");
        var noCheckpoints = UnsupportedCommands.Reason("checkpoint")!;
        var refused = new RefusedFlags(("--checkpoint", noCheckpoints), ("--checkpoint-dir", noCheckpoints));
        return new Command("start", "Start one or more stopped containers")
            .WithAction(shell, [attach, interactive, keys, proxy, .. refused.All, names], async (call, stop) =>
        {
            refused.Refuse(call);
            if (!call.Get(attach) && !call.Get(interactive))
                return await ContainerCommands.PostEachAsync(call, call.Get(names), "start", [], stop);
            if (call.Get(names).Length > 1)
                throw new CommandException("you cannot start and attach multiple containers at once");
            var container = await InspectAsync(call, call.Get(names)[0], stop);
            var stdin = call.Get(interactive) && container.Config.OpenStdin;
            if (stdin)
                ContainerAttachment.CheckTerminal(call.Shell, container.Config.Tty);
            var attachment = Make(container, stdin, call.Get(keys)) with
            {
                Proxies = call.Get(proxy), Removed = container.HostConfig.AutoRemove,
            };
            return container.State.Running
                ? await attachment.JoinAsync(call, container.Id, stop)
                : await attachment.StartAsync(call, container.Id, stop);
        });
    }

    private static ContainerAttachment Make(ContainerInspect container, bool stdin, string? keys) => new()
    {
        Streams = new AttachedStreams(stdin, Stdout: true, Stderr: true),
        Tty = container.Config.Tty,
        Keys = ContainerAttachment.ReadKeys(keys),
        KeysText = keys,
    };

    private static Option<bool> Proxy() =>
        new("--sig-proxy") { Description = "Proxy all received signals to the process", DefaultValueFactory = _ => true };

    private static Task<ContainerInspect> InspectAsync(Invocation call, string name, CancellationToken stop) =>
        call.Client.GetAsync<ContainerInspect>($"/containers/{EngineClient.Name(name)}/json", stop);
}
