using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Lab;

namespace Orchestrator.Server.Lab;

/// <summary><c>orch lab start|stop|shutdown|restart|cut|heal</c>: failures of power, daemons and network, and their repair.</summary>
internal static class LabPowerCommands
{
    internal static Command Start(Shell shell)
    {
        var flags = new LabFlags();
        var hosts = Hosts("HOST", ArgumentArity.ZeroOrMore);
        return new Command("start", "Power hosts on (default: all hosts that are off)")
            .WithAction(shell, flags.With(hosts), (call, stop) => flags.ChangeAsync(call, async (file, controller, _) =>
        {
            var state = file.Current!;
            var names = call.Get(hosts) is { Length: > 0 } given
                ? [.. given.Select(h => state.Host(h).Name)]
                : state.Hosts.Where(h => h.Holder?.Process.IsAlive != true).Select(h => h.Name).ToArray();
            await controller.EnsureSwitchAsync(stop);
            await Task.WhenAll(names.Select(n => controller.PowerOnAsync(n, stop)).ToList());
            await PrintAsync(shell, names);
        }, stop));
    }

    internal static Command Stop(Shell shell) => PowerOff(
        shell, new("stop",
            "Power hosts off: all their processes are killed immediately, and their disks are kept"), lab => lab.PowerOffAsync);

    internal static Command Shutdown(Shell shell) => PowerOff(
        shell, new("shutdown", "Shut hosts down gracefully, as 'systemctl poweroff' does"), lab => lab.ShutDownAsync);

    private static Command PowerOff(Shell shell, Command command, Func<LabController, Func<string, CancellationToken, Task>> method)
    {
        var flags = new LabFlags();
        var hosts = Hosts("HOST", ArgumentArity.OneOrMore);
        return command
            .WithAction(shell, flags.With(hosts), (call, stop) => flags.ChangeAsync(call, async (file, controller, _) =>
        {
            var names = call.Get(hosts).Select(h => file.Current!.Host(h).Name).ToArray();
            await Task.WhenAll(names.Distinct(StringComparer.Ordinal).Select(n => method(controller)(n, stop)).ToList());
            await PrintAsync(shell, names);
        }, stop));
    }

    internal static Command Restart(Shell shell)
    {
        var flags = new LabFlags();
        var hosts = Hosts("HOST", ArgumentArity.OneOrMore);
        var crash = Flags.Switch(
            "--kill", "Kill all these daemons at once (SIGKILL), as a crash would, instead of restarting them one by one");
        return new Command("restart", "Restart hosts' daemons; containers keep running")
            .WithAction(shell, flags.With(crash, hosts), (call, stop) => flags.ChangeAsync(call, async (file, controller, _) =>
        {
            var names = call.Get(hosts).Select(h => file.Current!.Host(h).Name).ToArray();
            if (call.Get(crash))
            {
                await Task.WhenAll(names.Select(n => controller.StopDaemonAsync(n, 9, stop)).ToList());
                await Task.WhenAll(names.Select(n => controller.StartDaemonAsync(n, stop)).ToList());
                await PrintAsync(shell, names);
                return;
            }

            foreach (var name in names)
            {
                await controller.StopDaemonAsync(name, 15, stop);
                await controller.StartDaemonAsync(name, stop);
                await PrintAsync(shell, [name]);
            }
        }, stop));
    }

    internal static Command Cut(Shell shell)
    {
        var flags = new LabFlags();
        var host = Flags.One("HOST");
        var from = Flags.List("--from", "Disconnect only from this host; may be repeated", "HOST");
        return new Command("cut", "Disconnect a host from the network: packets from and to it are dropped without an error")
            .WithAction(shell, flags.With(from, host), (call, stop) => flags.ChangeAsync(call, async (file, controller, _) =>
        {
            var state = file.Current!;
            var name = state.Host(call.Get(host)).Name;
            var others = (call.Get(from) ?? []).Select(h => state.Host(h).Name).ToList();
            if (others.Contains(name))
                throw new CommandException($"{name} cannot be disconnected from itself");
            var cuts = others.Count == 0
                ? LabCutPlan.Add(state.Cuts, new LabCut(name, null))
                : others.Aggregate(state.Cuts, (all, other) => LabCutPlan.Add(all, new LabCut(name, other)));
            await controller.CutAsync(cuts);
            await PrintAsync(shell, [name]);
        }, stop));
    }

    internal static Command Heal(Shell shell)
    {
        var flags = new LabFlags();
        var host = new Argument<string?>("HOST") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("heal", "Reconnect a host, or all hosts")
            .WithAction(shell, flags.With(host), (call, stop) => flags.ChangeAsync(call, async (file, controller, _) =>
        {
            var state = file.Current!;
            var name = call.Get(host) is { } given ? state.Host(given).Name : null;
            await controller.CutAsync(LabCutPlan.Heal(state.Cuts, name));
            if (name is not null)
                await PrintAsync(shell, [name]);
        }, stop));
    }

    private static Argument<string[]> Hosts(string name, ArgumentArity arity) => new(name) { Arity = arity };

    private static async Task PrintAsync(Shell shell, IEnumerable<string> names)
    {
        foreach (var name in names)
            await shell.Out.WriteLineAsync(name);
        await shell.Out.FlushAsync(CancellationToken.None);
    }
}
