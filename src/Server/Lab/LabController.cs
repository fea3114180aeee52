using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Lab;
using Orchestrator.Linux;

namespace Orchestrator.Server.Lab;

/// <summary>Runs the lab's hosts, their daemons, and the network between them.</summary>
internal sealed partial class LabController(LabFile file, LabPaths paths, Shell shell)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private readonly LabCgroups groups = new(paths.Cgroup, shell.Time);

    private LabState State => file.Current!;

    /// <summary>Starts the switch if it is not running, and connects every host that is powered on.</summary>
    internal async Task EnsureSwitchAsync(CancellationToken stop)
    {
        if (State.Switch?.Process.IsAlive == true)
            return;
        var holder = await HoldAsync(LabPaths.Switch, stop);
        using var ns = LabHost.OpenNetwork(holder.Process);
        var lan = new LabSwitch(ns, LabTopologyPlan.Ports(State));
        await lan.MakeAsync();
        await lan.DropAsync(LabCutPlan.Drops(State.Cuts));
        file.Change(s => s with { Switch = holder });
        foreach (var host in State.Hosts.Where(h => h.Holder?.Process.IsAlive == true))
            await PlugAsync(lan, host);
    }

    /// <summary>Powers a host on: creates its namespaces and network, starts its daemon, and waits until the daemon answers.</summary>
    internal async Task PowerOnAsync(string name, CancellationToken stop)
    {
        var host = State.Host(name);
        if (host.Holder?.Process.IsAlive == true)
            throw new CommandException($"{name} is already powered on");
        if (host.Disk is { } disk)
            await LabDisk.AttachAsync(paths, name, disk, shell.Time, stop);
        var holder = await HoldAsync(name, stop);
        file.Change(s => s.With(s.Host(name) with { Holder = holder, Daemon = null }));
        if (host.Memory is { } memory)
            groups.ForHost(name).LimitMemory(memory);
        var index = State.Hosts.TakeWhile(other => other.Name != name).Count();
        var segments = LabTopologyPlan.Ports(State)[index].Addresses.ToDictionary(
            own => own.Address.AddressFamily, own => (IPNetwork?)own.Network);
        var stock = StockHost.At(index) with
        {
            HasFirewall = State.Firewall, Trusted = segments.GetValueOrDefault(AddressFamily.InterNetwork),
            Trusted6 = segments.GetValueOrDefault(AddressFamily.InterNetworkV6),
        };
        await LabHost.InNetworkAsync(holder.Process, stock.ApplyAsync);
        await OnSwitchAsync(lan => PlugAsync(lan, State.Host(name)));
        await StartDaemonAsync(name, stop);
    }

    /// <summary>Ends everything in the host at once, as a power cut does. Its disk stays as it is.</summary>
    internal async Task PowerOffAsync(string name, CancellationToken stop)
    {
        var host = State.Host(name);
        // The network is unplugged first. Otherwise the kernel would close the connections of the ended programs, which a machine without
        // power cannot do.
        if (State.Switch?.Process.IsAlive == true)
            await OnSwitchAsync(lan => lan.UnplugAsync(name));
        using var ns = Network(host);
        if (host.Holder is { } holder && !await holder.Process.EndAsync(9, Timeout, shell.Time, stop))
            throw new CommandException(
                $"{name}: its first process (pid {holder.Process.Pid}) does not exit: a process in the host is blocked in the kernel");
        if (await groups.ForHost(name).RemoveAsync(stop) is { Count: > 0 } left)
            throw new CommandException($"{name}: {string.Join("; ", left)}");
        if (ns is not null)
            await LabHost.DestroyConnectionsAsync(ns);
        file.Change(s => s.With(s.Host(name) with { Holder = null, Daemon = null }));
    }

    /// <summary>Runs the command that the unit runs when a host goes down, and then powers the host off.</summary>
    internal async Task ShutDownAsync(string name, CancellationToken stop)
    {
        if (State.Host(name).Holder is { Process.IsAlive: true } holder)
        {
            // Not the daemon's log: each descriptor has its own offset.
            var path = Path.ChangeExtension(paths.Log(name), "shutdown.log");
            using var log = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite);
            using var command = LabHost.Enter(holder.Process, groups.ForHost(name), new LabProcessSpec
            {
                Arguments = [.. LabProgram.Self(), "system", "shutdown", "--exec-root", "/run/orch"],
                Environment = LabProgram.Environment(shell.Environment, State.Speed),
                Log = log.SafeFileHandle,
            }).PidFd;
            while (!PidFd.HasEnded(command))
                await Task.Delay(TimeSpan.FromMilliseconds(20), shell.Time, stop);
            if (PidFd.Wait(command).ExitCode != 0)
                throw new CommandException($"{name}: the shutdown has failed, and the host is still on:\n{DaemonStartWaiter.Tail(path)}");
        }

        await PowerOffAsync(name, stop);
    }

    /// <summary>Ends only the daemon, with the given signal. Containers keep running.</summary>
    internal async Task StopDaemonAsync(string name, int signal, CancellationToken stop)
    {
        if (State.Host(name).Daemon is not { } daemon)
            return;
        if (!await daemon.EndAsync(signal, Timeout, shell.Time, stop))
            throw new CommandException($"{name}: the daemon (pid {daemon.Pid}) did not exit within {Timeout.TotalSeconds:F0} s. The end of "
                + $"its log:\n{DaemonStartWaiter.Tail(paths.Log(name))}");
        file.Change(s => s.With(s.Host(name) with { Daemon = null }));
    }

    /// <summary>Starts the host's daemon and waits until it answers.</summary>
    internal async Task StartDaemonAsync(string name, CancellationToken stop)
    {
        var host = State.Host(name);
        if (host.Holder is not { } holder || !holder.Process.IsAlive)
            throw new CommandException($"{name} is powered off: start it with 'orch lab start {name}'");
        using (var log = new FileStream(paths.Log(name), FileMode.Append, FileAccess.Write, FileShare.ReadWrite))
        {
            var daemon = LabHost.ReapInBackground(LabHost.Enter(holder.Process, groups.ForHost(name), new LabProcessSpec
            {
                Arguments =
                [
                    .. LabProgram.Self(),
                    "daemon", "--data-root", paths.Data(name), "--exec-root", "/run/orch",
                    "-H", "unix:///run/orch/orch.sock", "-H", $"unix://{paths.Socket(name)}", .. State.DaemonArguments,
                ],
                Environment = LabProgram.Environment(shell.Environment, State.Speed),
                Log = log.SafeFileHandle,
            }));
            file.Change(s => s.With(s.Host(name) with { Daemon = daemon }));
        }

        await WaitForDaemonAsync(name, stop);
    }

    /// <summary>Makes the network drop the packets of these cuts, and of no others.</summary>
    internal async Task CutAsync(ImmutableArray<LabCut> cuts)
    {
        // Saved first, because a switch that is started later reads the saved cuts.
        file.Change(s => s with { Cuts = cuts });
        if (State.Switch?.Process.IsAlive == true)
            await OnSwitchAsync(lan => lan.DropAsync(LabCutPlan.Drops(cuts)));
    }

    /// <summary>Gives the hosts the addresses that they have in the next state. Their names follow, as in a router's DNS.</summary>
    internal async Task ReaddressAsync(LabState next)
    {
        var before = State;
        file.Change(_ => next);
        foreach (var host in next.Hosts.Where(h => h.Holder?.Process.IsAlive == true))
        {
            LabEtc.Write(paths, next, host.Name);
            if (before.Host(host.Name).Address is var former && former != host.Address)
            {
                await OnSwitchAsync(lan =>
                    LabHost.InNetworkAsync(host.Holder!.Process, ns => lan.ReaddressAsync(host.Name, ns, IPAddress.Parse(former))));
            }
        }
    }

    private async Task WaitForDaemonAsync(string name, CancellationToken stop)
    {
        var daemon = State.Host(name).Daemon!;
        using var client = new EngineClient(new EngineAddress(paths.Socket(name), "lab"));
        await new DaemonStartWaiter($"{name}: the daemon", () => daemon.IsAlive, paths.Log(name), shell.Time)
            .WaitUntilReadyAsync(client, stop);
    }

    private async Task<LabHolder> HoldAsync(string name, CancellationToken stop)
    {
        var own = groups.ForHost(name);
        // Remove what an earlier attempt left behind and did not save.
        if (await own.RemoveAsync(stop) is { Count: > 0 } left)
            throw new CommandException($"{name}: {string.Join("; ", left)}");
        var binds = LabEtc.Write(paths, State, name);
        own.Make();
        var root = LabRootFolder.Prepare(paths, State, name);
        var process = LabHost.Make(new() { Title = $"orch-lab {paths.Name} {name}", Hostname = name, Root = root, Binds = binds }, own);
        return new LabHolder(process, [.. LabNamespaces.ForProcess(process.Pid)]);
    }

    /// <summary>
    /// Opens the host's network namespace, so that it can still be used after the host has ended. Null if the host is off.
    /// </summary>
    private static SafeFileHandle? Network(LabHostState host) =>
        host.Holder?.Process.IsAlive == true ? LabHost.OpenNetwork(host.Holder.Process) : null;

    private static Task PlugAsync(LabSwitch lan, LabHostState host) =>
        LabHost.InNetworkAsync(host.Holder!.Process, ns => lan.PlugAsync(host.Name, ns));

    private Task OnSwitchAsync(Func<LabSwitch, Task> act) => LabHost.InNetworkAsync(
        State.Switch?.Process ?? throw new CommandException("the lab's switch is not running: start it with 'orch lab start'"), ns =>
            act(new LabSwitch(ns, LabTopologyPlan.Ports(State))));
}
