using System.Net;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Commands.Setup;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Cli.Commands.Setup;

/// <summary>A server of <see cref="FakeHosting"/>.</summary>
/// <param name="Links">Each is <c>ADDRESS LINK [NETWORK]</c>. Two servers find each other at the addresses of the same network.</param>
internal sealed record FakeServer(string Name, params string[] Links)
{
    internal string Hostname { get; init; } = Name;

    /// <summary>More lines of both scripts.</summary>
    internal string Facts { get; set; } = "";

    internal string? Resolved { get; init; }

    internal TimeSpan ClockOffset { get; init; }

    internal bool HasLogin { get; set; } = true;

    internal List<string> Rules { get; } = ["allow tcp 22 0.0.0.0/0 any 0.0.0.0/0 in"];
}

/// <summary>Servers with ufw and their cluster, which follow a plan one small step at a time.</summary>
internal sealed class FakeHosting(params FakeServer[] servers)
{
    private readonly List<Node> nodes = [];

    internal ReleaseFile[] Release { get; init; } = [new("orch.deb", PackageFormat.Deb, "x86_64", "a", "b") { Version = "0.12.0" }];

    internal Swarm? Swarm { get; private set; }

    /// <summary>Such as <c>a manager 10.0.0.1, b worker 10.0.0.2</c>.</summary>
    internal string Nodes => string.Join(
        ", ", nodes.Select(n => $"{n.Id.Value} {(n.Spec.Role == NodeRole.Manager ? "manager" : "worker")} {SetupState.AddressOf(n)}"));

    internal string Summary => $"{Nodes}; {Swarm?.Spec.WireGuard?.Enabled}; {string.Join("; ", servers.SelectMany(s => s.Rules))}; "
        + string.Join(' ', nodes.SelectMany(n => n.Spec.Labels.Values));

    internal FakeServer this[string name] => servers.Single(server => server.Name == name);

    /// <param name="names">The servers that the command names, with spaces between them.</param>
    internal SetupPlan Plan(string names, SetupRequest? request = null)
    {
        var named = names.Split(' ');
        var others = nodes.Select(node => node.Id.Value).Except(named).Where(name => this[name].HasLogin);
        var state = new SetupState([.. named.Concat(others).Select(name => Describe(this[name], named.Contains(name)))], Swarm, [.. nodes]);
        return SetupPlan.Create(state, (request ?? new(new())) with { Spec = Swarm?.Spec ?? new() }, Release);
    }

    /// <summary>Returns the number of steps that it has taken.</summary>
    internal int Run(string names, SetupRequest? request = null, int maxSteps = int.MaxValue)
    {
        var plan = Plan(names, request);
        Assert.Empty(plan.Problems);
        var steps = Steps(plan).Take(maxSteps).ToList();
        steps.ForEach(step => step());
        return steps.Count;
    }

    private IEnumerable<Action> Steps(SetupPlan plan)
    {
        foreach (var server in plan.Servers.Where(c => c.Install is not null).Select(c => this[c.Server.Name]))
        {
            const string Unpacked = "version=orch version 0.12.0\npackage=deb\n";
            foreach (var stage in (string[])["unfinished=yes\n", "", "active=yes\ndigest=b\n"])
                yield return () => server.Facts = Unpacked + stage;
        }

        foreach (var changes in plan.Servers)
        {
            foreach (var rule in changes.Firewalls.SelectMany(firewall => firewall.Opened))
            {
                yield return () => this[changes.Server.Name].Rules.Add($"allow {rule.Protocol} "
                    + $"{(rule.Port == 0 ? "any" : rule.Ports(':'))} 0.0.0.0/0 any {rule.Source?.ToString() ?? "0.0.0.0/0"} in");
            }
        }

        var first = plan.Servers.FirstOrDefault(c => c.Server == plan.State.First);
        if (first is { Address: { } address })
        {
            yield return first.Server.IsNew
                ? () => { Swarm = new() { Id = "c", Spec = plan.Spec }; Join(first); }
                : () => Change(first.Server.Name, node => node with { ClusterAddr = AddressText.WithPort($"{address}", 2377) });
        }

        if (plan.StartsEncryption)
            yield return () => Swarm = Swarm! with { Spec = plan.Spec };
        foreach (var changes in plan.Servers)
        {
            if (changes.Server.IsNew && changes != first)
                yield return () => Join(changes);
            if (changes.Labels.Count > 0)
                yield return () => Change(changes.Server.Name, n => n with { Spec = n.Spec with { Labels = changes.Labels } });
        }

        foreach (var worker in plan.Promoted)
            yield return () => Change(worker.Id.Value, node => node with { Spec = node.Spec with { Role = NodeRole.Manager } });
    }

    private void Join(ServerChanges changes) => nodes.Add(new()
    {
        Id = new(changes.Server.Name),
        Spec = new() { Role = changes.IsManager ? NodeRole.Manager : NodeRole.Worker },
        Description = new() { Hostname = changes.Server.Facts.Hostname },
        Status = new() { State = NodeState.Ready },
        ManagerStatus = changes.IsManager ? new() : null,
        ClusterAddr = AddressText.WithPort($"{changes.Address}", 2377),
    });

    private void Change(string name, Func<Node, Node> change)
    {
        var index = nodes.FindIndex(node => node.Id.Value == name);
        nodes[index] = change(nodes[index]);
    }

    private Orchestrator.Cli.Commands.Setup.Server Describe(FakeServer server, bool isNamed)
    {
        var links = server.Links.Select(link => link.Split(' ')).ToList();
        var text = server.Facts + "kernel=6.1.0\nmachine=x86_64\nsystemd=yes\nfree=9000000\ninstaller=deb\n"
            + $"hostname={server.Hostname}\n"
            + $"boot=1\ntime=0\nkey={server.Name}\nlogin=192.0.2.200 50000 {links[0][0]} 22\nuplink={links[0][1]}\nfirewall=ufw\n"
            + string.Concat(links.Select(link => $"address={link[0]} {link[1]} {server.Name}-{link[1]}\n"))
            + string.Concat(server.Rules.Select(rule => $"ufw={rule}\n"));
        var node = nodes.Find(node => node.Id.Value == server.Name);
        return new(server.Name, RemoteHostFacts.Parse(text), ServerFacts.Parse(text))
        {
            Url = isNamed ? $"ssh://{server.Name}" : null,
            Swarm = node is null ? null : new() { NodeId = server.Name, ControlAvailable = node.ManagerStatus is not null },
            Resolved = server.Resolved is null ? [] : [IPAddress.Parse(server.Resolved)],
            ClockOffset = server.ClockOffset,
            Probes =
            [
                .. from own in links.Where(link => link.Length == 3)
                   from other in servers.Where(other => other != server)
                   from link in other.Links.Select(link => link.Split(' ')).Where(link => link.Length == 3)
                   orderby link[2] == own[2] descending
                   let key = link[2] == own[2] ? other.Name : "stranger"
                   select new AddressProbe(IPAddress.Parse(link[0]), IPAddress.Parse(own[0]), key, null),
            ],
        };
    }
}
