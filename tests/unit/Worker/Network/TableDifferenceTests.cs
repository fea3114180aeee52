using System.Collections.Immutable;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shim.Dns;
using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Agent;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.Services;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Tests.Unit.Worker.Network;

/// <summary>Each step that follows a table by its differences has the result of reading the whole table.</summary>
public sealed class TableDifferenceTests
{
    private const int Steps = 200;

    private static readonly string[] Names =
        ["web", "WEB", "db", "shop_db", "tasks.web", "tasks.starting.web", "web.1.abcdefghijklmnopqrstuvwxy", "host", "cache"];

    private readonly SeededRandom random = new(40);

    [Fact]
    public void A_difference_has_only_the_changed_items_and_restores_the_list()
    {
        ImmutableArray<object> list = [];
        for (var step = 0; step < Steps; step++)
        {
            var next = Change(list, () => new object());
            var diff = new ListDiff<object>(list, next);
            Assert.Equal(list.Except(next), diff.Removed);
            Assert.Equal(next.Except(list), diff.Added);
            Assert.Equal<object>(next, ListDiff<object>.Apply(diff.Splices, list, item => item));
            ImmutableArray<object> shuffled = [.. next.Concat(next.Take(2)).OrderBy(_ => random.Next())];
            Assert.Equal<object>(shuffled, ListDiff<object>.Apply(new ListDiff<object>(list, shuffled).Splices, list, item => item));
            list = next;
        }
    }

    [Fact]
    public void The_forwarded_ports_are_those_of_the_complete_table()
    {
        var (table, services) = (PortTable.Empty, ImmutableArray<PublishedPort>.Empty);
        for (var step = 0; step < Steps; step++)
        {
            services = Change(services, Port);
            List<(IPAddress, BoundPort)> containers =
                [.. Addresses().Select(address => (address, new BoundPort(PortProtocol.Tcp, null, 80 + random.Below(20), 80)))];
            var complete = PortForwardingPlan.Desired(containers, services);
            var expected = PortForwardingPlan.Diff(table.Ports, complete);
            (table, var plan) = table.After(containers, services, AddressFamily.InterNetwork);
            Assert.True(PortForwardingPlan.Diff(table.Ports, complete).IsEmpty);
            Assert.Equal(PortForwardingPlan.Shared(complete).Order(), table.Balanced.Order());
            Assert.Equal(complete.Values.SelectMany(targets => targets).Count(target => target.Backends.IsEmpty), table.RefusedCount);
            Assert.Equal(expected.Add.Concat(expected.Replace).Select(one => one.Port), plan.Add.Concat(plan.Replace).Select(one => one.Port));
            Assert.Equal<HostPort>(expected.Remove, plan.Remove);
        }
    }

    [Fact]
    public void The_shim_resolves_names_as_with_the_complete_table()
    {
        var (names, hosts) = (new NameDiffer(), new Dictionary<string, NetworkState>());
        var (services, containers) = (ImmutableArray<ServiceName>.Empty, ImmutableArray<SandboxFile>.Empty);
        var index = new NameIndex(DnsTable.Empty with { Version = names.Update(services, containers, hosts).To });
        for (var step = 0; step < Steps; step++)
        {
            (services, containers) = (Change(services, () => new(Network(), Name(), Addresses())), Change(containers, Container));
            var sent = NetworkWireJson.DnsChanges.WriteText(names.Update(services, containers, hosts));
            var changes = NetworkWireJson.DnsChanges.Read(sent)!;
            index = index.After(changes)!;
            Assert.Null(index.After(changes));
            var complete = new NameIndex(ResolverPlan.Names(new() { Version = 1, Names = services }, containers, hosts));
            foreach (var seen in containers.Select(file => ResolverPlan.Listen(file.Request, "/ns", 40000, hosts).Networks).Append(["a", "b"]))
                Assert.All(Names, name => Assert.Equal(Text(complete.Find(seen, name)), Text(index.Find(seen, name))));
        }

        static string? Text(ImmutableArray<IPAddress>? found) => found is { } addresses ? string.Join(' ', addresses) : null;
    }

    [Fact]
    public void The_file_of_a_large_table_grows_by_each_change_and_a_cut_change_does_not_count()
    {
        var folder = Directory.CreateTempSubdirectory("orch-unit-");
        try
        {
            var file = new ServiceTableFile(Path.Combine(folder.FullName, "services.json"));
            var table = new ServiceTable { Version = 0, Ports = [.. Enumerable.Range(0, 200).Select(_ => Port())] };
            var appended = 0;
            file.Save(table);
            for (var step = 1UL; step < Steps; step++)
            {
                var (before, former) = (File.ReadAllBytes(file.Path), table);
                file.Save(table = table with { Version = step, Ports = table.Ports.SetItem(random.Below(200), Port()) });
                var content = File.ReadAllBytes(file.Path);
                Assert.Equal(Json(table), Json(ServiceTableFile.Parse(content)));
                Assert.InRange(content.Length, 0, 2.1 * Json(table).Length);
                if (!content.AsSpan().StartsWith(before))
                    continue;
                appended++;
                Assert.Equal(Json(former), Json(ServiceTableFile.Parse(content[..(content.Length - 1 - random.Below(20))])));
            }

            Assert.InRange(appended, Steps - 5, Steps - 2);
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        static string Json(ServiceTable? table) => NetworkJson.ServiceTable.WriteText(table!);
    }

    [Fact]
    public void The_agent_converts_only_changed_entries_and_knows_their_addresses()
    {
        var (converted, backends, names) = (ConvertedEndpoints.Empty, new TableAddresses(), ImmutableArray<NamedEndpoint>.Empty);
        for (var step = 0; step < Steps; step++)
        {
            var (former, results) = (names, converted.ToServiceTable(0).Names);
            names = Change(names, () => new()
            {
                NetworkId = new NetworkId(Network()), Name = Name(), Addresses = [.. Addresses().Select(address => $"{address}")],
            });
            var table = new EndpointTable { Version = 1, Names = names };
            backends.Follow(table);
            converted = converted.After(table);
            var now = converted.ToServiceTable(0).Names;
            Assert.Equal(names.Select(n => (n.Name, string.Join(' ', n.Addresses))), now.Select(n => (n.Name, string.Join(' ', n.Addresses))));
            Assert.Equal(new ListDiff<NamedEndpoint>(former, names).Changed.Count(), new ListDiff<ServiceName>(results, now).Changed.Count());
            var listed = names.Where(n => !n.Name.StartsWith(TaskNames.Prefix, StringComparison.Ordinal)).ToList();
            Assert.True(backends.All.SetEquals(listed.SelectMany(n => n.Addresses)));
            Assert.True(backends.InDns.SetEquals(listed.Where(n => !TaskNames.IsOwn(n.Name)).SelectMany(n => n.Addresses)));
        }
    }

    [Theory]
    [InlineData("web", true)]
    [InlineData("member-1", true)]
    [InlineData("tasks.web", false)]
    [InlineData("web.1.0pgbwqtt6e11hxa6a8g8hxlxk", false)]
    [InlineData("3f9a0c77be21", false)]
    public void Only_a_name_that_outlives_a_task_delays_its_stop(string name, bool delays)
    {
        var backends = new TableAddresses();

        backends.Follow(new() { Version = 1, Names = [new() { NetworkId = new("n"), Name = name, Addresses = ["10.0.0.2"] }] });

        Assert.Equal(delays, backends.InDns.Contains("10.0.0.2"));
    }

    private ImmutableArray<T> Change<T>(ImmutableArray<T> list, Func<T> create)
    {
        list = list.RemoveAll(_ => random.Below(12) == 0);
        for (var added = random.Below(3); added > 0; added--)
            list = list.Insert(random.Below(list.Length + 1), create());
        return list;
    }

    private string Network() => random.Below(2) == 0 ? "a" : "b";

    private string Name() => Names[random.Below(Names.Length)];

    private IPAddress Address() => new([10, 0, 0, (byte)(2 + random.Below(10))]);

    private ImmutableArray<IPAddress> Addresses() => [.. Enumerable.Range(0, random.Below(3)).Select(_ => Address()).Distinct()];

    private PublishedPort Port() => new()
    {
        ServiceId = "id", ServiceName = "web", Protocol = PortProtocol.Tcp, Port = 80 + random.Below(20), TargetPort = 80,
        HostIp = random.Below(4) == 0 ? IPAddress.Loopback : null, Backends = [.. Addresses().Select(address => new Backend(address))],
    };

    private SandboxFile Container()
    {
        var network = Network();
        var endpoint = new EndpointInfo
        {
            NetworkId = network, InterfaceName = "eth0", Address = Address(), PrefixLength = 24, Gateway = IPAddress.Loopback,
            Mac = PhysicalAddress.None,
        };
        return new(
            new()
            {
                Id = $"c{random.Next()}", Hostname = "host", IsTask = random.Below(2) == 0, Stack = random.Below(2) == 0 ? "shop" : null,
                Endpoints = [new() { NetworkId = network, Aliases = [Name(), Name()] }],
            },
            new() { NetnsPath = "/ns", Ports = [], ResolvConf = "", Endpoints = [endpoint] }, DnsPort: 40000);
    }
}
