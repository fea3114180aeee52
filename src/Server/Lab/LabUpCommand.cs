using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Lab;
using Orchestrator.Server.Demo;

namespace Orchestrator.Server.Lab;

/// <summary><c>orch lab up</c> and <c>orch lab down</c>.</summary>
internal static class LabUpCommand
{
    internal static Command Up(Shell shell)
    {
        var flags = new LabFlags();
        var hosts = new Argument<int>("HOSTS") { Description = "Number of hosts" };
        var managers =
            Flags.Integer("--managers", "Number of hosts that are managers (default 3, or 1 if there are fewer than three hosts)");
        var subnet = Flags.Text(
            "--subnet", $"Subnet of the hosts (default {LabUpPlan.DefaultSubnet}); labs are isolated, so several can use the same", "CIDR");
        var load = Flags.List("--load",
            "Load this image into every host, from an archive or by name from this machine's daemon; may be repeated", "FILE|IMAGE");
        var bare = Flags.Switch("--bare", "Do not load the image busybox:latest, which is made from this machine's busybox");
        var noJoin = Flags.Switch("--apart", "Do not join the hosts to a cluster: run 'swarm init' and 'swarm join' yourself");
        var noFirewall = Flags.Switch(
            "--no-firewall", "Do not set up a firewall on the hosts (by default, the firewall trusts only the lab's network)");
        var arguments = Flags.List(
            "--daemon-arg", "Additional argument for every host's daemon, as in --daemon-arg=--debug; may be repeated", "ARG");
        var topology = new LabTopologyFlags();
        var memory = Flags.List("--memory", "Memory of every host, or of one, as in 512m or host2=1g; may be repeated", "[HOST=]SIZE");
        var disk = Flags.List("--disk", "Size of every host's disk, or of one, as in 2g or host2=500m; may be repeated", "[HOST=]SIZE");
        var speed = Flags.Integer(
            "--speed", "Speed up the lab: divide volume leases and the waits for a deploy's result by this number (default 1)");
        return new Command("up", "Start hosts on this machine and join them to one cluster").WithAction(
            shell,
            flags.With([hosts, managers, subnet, load, bare, noJoin, noFirewall, arguments, .. topology.All, memory, disk, speed]),
            async (call, stop) =>
        {
            var paths = flags.Paths(call);
            if (call.Get(noJoin) && call.Has(managers))
                throw new CommandException("--managers cannot be used with --apart: hosts outside a cluster have no roles");
            var plan = LabUpPlan.Make(paths, new(call.Get(hosts))
            {
                Managers = call.Get(managers), Subnet = call.Get(subnet), DaemonArguments = call.Get(arguments) ?? [],
                Firewall = !call.Get(noFirewall), Speed = call.Get(speed),
                Memory = call.Get(memory) ?? [], Disk = call.Get(disk) ?? [], Topology = topology.Read(call),
            }, LabFile.Boot());
            using var file = await LabFile.OpenAsync(paths, shell.Time, stop);
            RefuseExisting(file.Current);
            var controller = new LabController(file, paths, shell);
            try
            {
                file.Write(plan with { UserFolders = LabRootFolder.ListUserFolders(shell) });
                await BringUpAsync(
                    call, file, controller, paths,
                    new UpOptions(call.Get(load) ?? [], Busybox: !call.Get(bare), Cluster: !call.Get(noJoin)), stop);
            }
            catch (Exception failed)
            {
                await PrintAsync(
                    shell, failed is OperationCanceledException ? "\nInterrupted: removing the lab" : "Failed: removing the lab");
                var left = await controller.TakeDownAsync(CancellationToken.None);
                foreach (var what in left)
                    await shell.Error.WriteLineAsync($"could not be removed: {what}");
                throw;
            }

            await PrintAsync(shell, Next(paths));
            return 0;
        });
    }

    internal static Command Down(Shell shell)
    {
        var flags = new LabFlags();
        return new Command("down", "Remove a lab: processes, namespaces, networks, cgroups and files")
            .WithAction(shell, flags.With(), async (call, stop) =>
        {
            var paths = flags.Paths(call);
            var groups = new LabCgroups(paths.Cgroup, shell.Time);
            if (!Directory.Exists(paths.Folder) && !groups.Exist)
            {
                await shell.Out.WriteLineAsync($"There is no lab '{paths.Name}'.");
                return 0;
            }

            using var file = await LabFile.OpenEvenIfCorruptAsync(paths, shell.Time, stop);
            var left = await new LabController(file, paths, shell).TakeDownAsync(stop);
            foreach (var what in left)
                await shell.Error.WriteLineAsync($"could not be removed: {what}");
            if (left.Count > 0)
                return 1;
            await shell.Out.WriteLineAsync($"Removed lab '{paths.Name}'.");
            return 0;
        });
    }

    private static void RefuseExisting(LabState? lab)
    {
        if (lab is null)
            return;
        throw new CommandException(lab.Complete
            ? $"lab '{lab.Name}' is already running with {lab.Hosts.Length} hosts: list them with 'orch lab ls', or remove them with 'orch lab down'"
            : $"lab '{lab.Name}' is incomplete: remove it first with 'orch lab down --name {lab.Name}'");
    }

    private static async Task BringUpAsync(
        Invocation call, LabFile file, LabController controller, LabPaths paths, UpOptions options, CancellationToken stop)
    {
        var shell = call.Shell;
        var state = file.Current!;
        var subnets = string.Join(", ", LabTopologyPlan.Ports(state).SelectMany(p => p.Addresses).Select(own => own.Network).Distinct());
        await PrintAsync(shell, $"Starting lab '{paths.Name}': {state.Hosts.Length} {(state.Hosts.Length == 1 ? "host" : "hosts")} on {subnets}, in {paths.Folder}");
        await controller.EnsureSwitchAsync(stop);
        await AllAsync(state.Hosts.Select(async host =>
        {
            await controller.PowerOnAsync(host.Name, stop);
            await PrintAsync(shell, $"{host.Name} is up: {host.Address}");
        }));
        var names = state.Hosts.Select(h => h.Name).ToList();
        var images = new LabImages(paths, shell);
        if (options.Busybox && File.Exists("/bin/busybox"))
        {
            var archive = await BaseImage.ArchiveAsync(stop);
            await images.LoadAsync(names, _ => Task.FromResult<Stream>(new MemoryStream(archive, writable: false)), stop);
        }

        foreach (var image in options.Load)
        {
            var (source, scope) = await LabImages.FindAsync(image, shell, call.Client, stop);
            using (scope)
                await images.LoadAsync(names, source, stop);
        }

        if (options.Cluster)
            await new LabClusterJoiner(paths, file.Current!, shell).FormAsync(stop);
        file.Change(s => s with { Complete = true });
    }

    /// <summary>Waits for all tasks even if one fails, so that none of them creates something while the lab is being removed.</summary>
    private static async Task AllAsync(IEnumerable<Task> tasks) => await Task.WhenAll(tasks.ToList());

    private static async Task PrintAsync(Shell shell, string text)
    {
        await shell.Out.WriteLineAsync(text);
        await shell.Out.FlushAsync(CancellationToken.None);
    }

    private static string Next(LabPaths paths)
    {
        var flags = (paths.Name == LabPaths.DefaultName ? "" : $" --name {paths.Name}")
            + (paths.Root == LabPaths.DefaultRoot ? "" : $" --root {paths.Root}");
        return $"""

            Ready.

              orch lab exec{flags} host1 -- orch node ls
              eval "$(orch lab env{flags} host1)"            connects orch and docker to host1
              orch lab cut{flags} host1                      disconnects it;   orch lab heal{flags} reconnects it
              orch lab stop{flags} host1                     powers it off;    orch lab start{flags} host1 powers it on

            The hosts' addresses cannot be reached from this machine. For your browser, run after the eval:

              orch dashboard                   opens the dashboard
              orch forward 8080:SERVICE:80     serves port 80 of a service at http://localhost:8080

            Remove it with: orch lab down{flags}
            """;
    }

    private sealed record UpOptions(IReadOnlyList<string> Load, bool Busybox, bool Cluster);
}
