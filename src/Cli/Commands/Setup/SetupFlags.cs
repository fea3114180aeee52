using System.CommandLine;
using System.Net;
using Orchestrator.Cli.Commands.Contexts;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Commands.Swarms;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>The flags and arguments of <c>orch setup</c>.</summary>
internal sealed class SetupFlags
{
    private readonly Option<int?> managers = Flags.Integer(
        "--managers", "Number of managers, which is odd; the first servers are chosen (default: 1, and 3 from three servers on)");

    private readonly Option<bool?> encrypt = new("--encrypt")
    {
        Description = "Encrypt all traffic between the nodes (true|false) (default: unless they share a private network)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string[]> advertise = Flags.List(
        "--advertise-addr", "Address at which the other nodes reach a server (default: found by trying)", "host=ip");

    private readonly ProxyFlags proxy = new();

    internal Option<string?> Name { get; } = Flags.Text(
        "--name", "Context of the cluster; a new name makes a separate cluster (default: the current context, or the first host name)");

    internal Option<bool> Yes { get; } = Flags.Switch("--yes", "Do not ask for confirmation", "-y");

    internal Option<bool> DryRun { get; } = Flags.Switch("--dry-run", "Check the servers and show the plan, but change nothing");

    internal Option<string[]> Ssh { get; } = NodeAddCommand.SshOptions();

    internal ReleaseFlags Release { get; } = new();

    internal Argument<string[]> Servers { get; } = Flags.Several("[USER@]HOST[:PORT]");

    internal IEnumerable<Symbol> All =>
        [Name, managers, encrypt, advertise, .. proxy.ForAuthority, .. Release.Options, Ssh, Yes, DryRun, Servers];

    /// <summary>Checks the flags that need no server. The request's spec is not complete yet.</summary>
    /// <exception cref="CommandException">All problems of the flags.</exception>
    internal SetupRequest Read(Invocation call)
    {
        List<string> problems = [];
        if (call.Get(managers) is { } count && (count < 1 || count % 2 == 0))
            problems.Add($"--managers {count}: give an odd number such as 1, 3 or 5, because one more manager tolerates no more failures");
        if (call.Get(Name) is { } name)
        {
            ContextEditCommands.CheckName(name);
            if (call.Context.ChosenBy is "-H" or "--context")
                problems.Add($"--name and {call.Context.ChosenBy} both choose the cluster: give only one");
        }

        var addresses = new Dictionary<string, IPAddress>(StringComparer.Ordinal);
        foreach (var text in call.Get(advertise) ?? [])
        {
            var (parts, names) = (text.Split('=', 2), call.Get(Servers));
            var meant = parts.Length == 1 ? names : Array.FindAll(names, login => IsNameOf(login, parts[0]));
            if (!AddressText.TryRead(parts[^1], out var address) || address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
                problems.Add($"--advertise-addr {text}: '{parts[^1]}' is not a server's IP address");
            else if (meant is not [var server])
                problems.Add($"--advertise-addr {text}: write HOST=IP, where HOST is one of {string.Join(", ", names)}");
            else if (!addresses.TryAdd(server, address))
                problems.Add($"--advertise-addr {text}: {server} has an address already");
        }

        if (problems.Count > 0)
            throw new CommandException(string.Join('\n', problems));
        return new(new())
        {
            Managers = call.Get(managers), Encrypt = call.Has(encrypt) ? call.Get(encrypt) ?? true : null, Addresses = addresses,
        };
    }

    internal SwarmSpec Apply(Invocation call, SwarmSpec spec) => proxy.Apply(call, spec);

    private static bool IsNameOf(string login, string host) => login == host || login[(login.LastIndexOf('@') + 1)..] == host;
}
