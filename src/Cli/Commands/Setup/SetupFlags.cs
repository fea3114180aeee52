using System.CommandLine;
using System.Net;
using Orchestrator.Cli.Commands.Contexts;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Cli.Commands.Setup.Firewalls;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>The flags and arguments of <c>orch setup</c>, some of which <c>orch node replace</c> has too.</summary>
internal sealed class SetupFlags(Argument servers)
{
    internal const string ServerName = "[USER@]HOST[:PORT]";

    private readonly Option<bool> firewall = Flags.Switch(
        "--firewall", "Enable ufw if no firewall is active, with only ssh, routes and the cluster's ports open");

    private readonly Option<string[]> openPorts = Flags.List(
        "--open-port", "Also open this port to everyone in ufw or firewalld, such as 2378 for users", "port[/tcp|/udp]");

    private readonly Option<bool> deployKeys = Flags.Switch(
        "--deploy-keys", "Install git and create an ssh deploy key on each manager, for watched branches, and print the keys");

    private readonly Option<string[]> install = OptionalPackage.CreateFlag();

    private readonly Option<int?> managers = Flags.Integer(
        "--managers", "Number of managers; must be odd. The first servers are chosen (default: 1, or 3 with three or more servers)");

    private readonly Option<bool?> encrypt = new("--encrypt")
    {
        Description = "Encrypt all traffic between the nodes (true|false) (default: true, unless they share a private network)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string[]> advertise = Flags.List(
        "--advertise-addr", "Address at which the other nodes reach a server (default: detected automatically)", "host=ip");

    private readonly ProxyFlags proxy = new();

    internal Option<string?> Name { get; } = Flags.Text(
        "--name", "Context of the cluster to join. A new name creates a separate cluster (default: the first host name)");

    internal Option<bool> Yes { get; } = Flags.Switch("--yes", "Do not ask for confirmation", "-y");

    internal Option<bool> DryRun { get; } = Flags.Switch("--dry-run", "Check the servers and show the plan, but change nothing");

    internal Option<string[]> Ssh { get; } = NodeAddCommand.SshOptions();

    internal ReleaseFlags Release { get; } = new();

    /// <summary>The flags about the named servers, and those servers.</summary>
    internal IEnumerable<Symbol> ForServers =>
        [advertise, firewall, openPorts, deployKeys, install, .. Release.Options, Ssh, Yes, DryRun, servers];

    internal IEnumerable<Symbol> All => [Name, managers, encrypt, .. proxy.ForAuthority, .. ForServers];

    internal string[] ListServers(Invocation call) =>
        servers is Argument<string> one ? [call.Get(one)] : call.Get((Argument<string[]>)servers);

    /// <summary>Checks the flags that need no server. The request's spec is not complete yet.</summary>
    /// <exception cref="CommandException">All problems of the flags.</exception>
    internal SetupRequest Read(Invocation call)
    {
        List<string> problems = [];
        if (call.Get(managers) is { } count && (count < 1 || count % 2 == 0))
            problems.Add($"--managers {count}: use an odd number such as 1, 3 or 5, because one more manager tolerates no more failures");
        if (call.Get(Name) is { } name)
        {
            ContextEditCommands.CheckName(name);
            if (call.Context.ChosenBy is "-H" or "--context")
                problems.Add($"--name and {call.Context.ChosenBy} both choose the cluster: use only one");
        }

        var addresses = new Dictionary<string, IPAddress>(StringComparer.Ordinal);
        foreach (var text in call.Get(advertise) ?? [])
        {
            var (parts, names) = (text.Split('=', 2), ListServers(call));
            var meant = parts.Length == 1 ? names : Array.FindAll(names, login => IsNameOf(login, parts[0]));
            if (!AddressText.TryRead(parts[^1], out var address) || address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
                problems.Add($"--advertise-addr {text}: '{parts[^1]}' is not a server's IP address");
            else if (meant is not [var server])
                problems.Add($"--advertise-addr {text}: write HOST=IP, where HOST is one of {string.Join(", ", names)}");
            else if (!addresses.TryAdd(server, address))
                problems.Add($"--advertise-addr {text}: {server} already has an address");
        }

        var ports = (call.Get(openPorts) ?? []).Select(text => ReadPort(text, problems)).OfType<FirewallRule>().ToList();
        if (problems.Count > 0)
            throw new CommandException(string.Join('\n', problems));
        return new(new())
        {
            Managers = call.Get(managers), Encrypt = call.Has(encrypt) ? call.Get(encrypt) ?? true : null, Addresses = addresses,
            EnablesFirewall = call.Get(firewall), OpenPorts = ports, MakesDeployKeys = call.Get(deployKeys),
            Packages = OptionalPackage.Read(call, install),
        };
    }

    internal SwarmSpec Apply(Invocation call, SwarmSpec spec) => proxy.Apply(call, spec);

    /// <summary>A flag that suits a cluster's first command: it sets the CA, or asks for several managers that are all named.</summary>
    internal string? FindNewClusterFlag(Invocation call)
    {
        var namesAllManagers = call.Get(managers) is > 1 and var count && count <= ListServers(call).Length;
        return namesAllManagers ? managers.Name : proxy.ForAuthority.FirstOrDefault(call.Has)?.Name;
    }

    private static FirewallRule? ReadPort(string text, List<string> problems)
    {
        var parts = text.Split('/', 2);
        var protocol = parts.Length == 1 ? "tcp" : parts[1];
        if (PortSpecs.One(parts[0]) is { Error: null, Value: var port } && protocol is "tcp" or "udp")
            return new(protocol, port);
        problems.Add($"--open-port {text}: write a port from 1 to 65535, as in 2378 or 5353/udp");
        return null;
    }

    private static bool IsNameOf(string login, string host) => login == host || login[(login.LastIndexOf('@') + 1)..] == host;
}
