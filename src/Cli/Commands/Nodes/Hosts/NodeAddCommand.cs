using Orchestrator.Cli.Client;
using System.CommandLine;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>
/// <c>orch node add</c>: installs orch on another host through ssh and joins it to the swarm. Repeated, it completes what is missing.
/// </summary>
internal static class NodeAddCommand
{
    internal static Option<string[]> SshOptions() =>
        Flags.List("--ssh-option", "Option for ssh, as in ssh_config(5), such as IdentityFile=~/.ssh/lab", "key=value");

    /// <summary>The values of that flag, and then the options of the command's context.</summary>
    internal static IReadOnlyList<string> ListSshOptions(Invocation call, Option<string[]> flag) =>
        [.. (call.Get(flag) ?? []).Union(call.Client.Address.Ssh?.Options ?? [], StringComparer.Ordinal)];

    internal static Command Create(Shell shell)
    {
        var manager = Flags.Switch("--manager", "Add the server as a manager");
        var labels = Flags.List("--label", "Add a node label (key=value)", "list");
        var advertise = Flags.Text("--advertise-addr", "Address at which other nodes reach the server (format: <ip|interface>[:port])");
        var source = new ReleaseFlags();
        var ssh = SshOptions();
        var install = OptionalPackage.CreateFlag();
        var name = Flags.One("[USER@]HOST[:PORT]");
        return new Command("add", "Install orch on a server over ssh, and add it to the cluster")
            .WithAction(shell, [manager, labels, advertise, install, .. source.Options, ssh, name], async (call, stop) =>
        {
            var packages = OptionalPackage.Read(call, install);
            var swarm = await call.Client.GetAsync<Swarm>("/swarm", stop); // refused unless this node is a manager
            using var host = new SshHost(shell, call.Get(name), ListSshOptions(call, ssh));
            var wanted = FlagValues.Pairs(SshLabel.With(SshLabel.For(host.Address.Url)), call.Get(labels));
            using var release = await source.OpenAsync(call, stop);
            await PrepareAsync(shell, host, release, stop);
            await HostInstaller.CheckAsync(host, stop);
            var encrypts = swarm.Spec.WireGuard?.Enabled ?? await HasPublicAddressAsync(call, stop);
            if (encrypts && await HostInstaller.ProvideWireGuardAsync(host, stop))
                await PrintAsync(shell, $"{host.Name}: installed wireguard-go");
            await ProvideAsync(shell, host, packages, isAsked: true, stop);
            await ProvideAsync(shell, host, swarm.Spec.Floating is null ? [] : [OptionalPackage.Keepalived], isAsked: false, stop);
            using var there = host.Connect();
            var id = await NodeJoin.JoinAsync(call, there, new(host.Name, call.Get(manager), call.Get(advertise)), stop);
            await NodeJoin.CompleteAsync(call, id, call.Get(manager), wanted, stop);
            await PrintAsync(shell, $"{host.Name}: {await NodeJoin.WaitUntilReadyAsync(call, host.Name, id, stop)}");
            return 0;
        });
    }

    /// <inheritdoc cref="OptionalPackage.ProvideAsync"/>
    internal static async Task ProvideAsync(
        Shell shell, SshHost host, IEnumerable<OptionalPackage> packages, bool isAsked, CancellationToken stop)
    {
        foreach (var package in packages)
        {
            if (await package.ProvideAsync(host, isAsked, stop) is { Length: > 0 } outcome)
                await PrintAsync(shell, $"{host.Name}: {outcome}");
        }
    }

    /// <summary>Such a cluster begins to encrypt when the host joins.</summary>
    private static async Task<bool> HasPublicAddressAsync(Invocation call, CancellationToken stop) =>
        (await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop)).Any(AddressScope.HasPublicDataPath);

    /// <summary>Checks the host and installs orch there, unless it runs this program already.</summary>
    private static async Task PrepareAsync(Shell shell, SshHost host, ReleaseSource release, CancellationToken stop)
    {
        var facts = await HostInstaller.InspectAsync(host, stop);
        var package = PackagePlan.Create(release.Files, facts);
        var plan = HostPlan.Create(facts, package);
        if (plan.Problems.Count > 0)
            throw new CommandException(string.Join('\n', plan.Problems.Select(p => $"{host.Name}: {p}")));
        await PrintAsync(shell, $"{host.Name}: Linux {facts.Kernel}, {facts.Machine}, {facts.FreeBytes >> 30} GiB free");
        if (!plan.Installs)
        {
            await PrintAsync(shell, $"{host.Name}: orch {facts.Version} is installed");
            return;
        }
        await PrintAsync(shell, $"{host.Name}: {NodeJoin.DescribeInstall(facts)}");
        await PrintAsync(shell, $"{host.Name}: {await HostInstaller.InstallAsync(host, release, package.File!, stop)}");
    }

    /// <summary>Prints a step at once, because the next one may take long.</summary>
    internal static async Task PrintAsync(Shell shell, string line)
    {
        await shell.Out.WriteLineAsync(ControlCharacters.Escape(line));
        await shell.Out.FlushAsync();
    }
}
