using System.Net;
using System.Net.NetworkInformation;
using Orchestrator.Runtime.Network;
using Orchestrator.Shim.Dns;
using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network;

/// <summary>The names as one task's resolver finds them. A row is a network, a name and the last bytes of its addresses.</summary>
public sealed class NameViewTests
{
    private const string TaskName = "web.1.0123456789abcdefghijklmno";

    private static readonly Dictionary<string, NetworkState> NoNetworks = [];

    private static readonly string[] TwoStacks =
    [
        "proxy a_db 1", "proxy tasks.a_db 11", "proxy z_db 2", "proxy tasks.z_db 12", "proxy a_b_db 3", "proxy tasks.a_b_db",
        "proxy db 1 2 3", "proxy tasks.db 11 12", "proxy database 1 2", "proxy primary 11 12", "proxy other 4",
    ];

    [Theory]
    [InlineData("a", "db", "1")]
    [InlineData("z", "DB", "2")]
    [InlineData("a_b", "db", "3")]
    [InlineData("z", "tasks.db", "12")]
    [InlineData("a_b", "tasks.db", "")]
    [InlineData("z", "database", "2")]
    [InlineData("z", "primary", "12")]
    [InlineData("z", "a_db", "1")]
    [InlineData("z", "other", "4")]
    [InlineData("third", "db", "1 2 3")]
    [InlineData(null, "db", "1 2 3")]
    public void A_stack_s_own_service_comes_first_on_a_shared_network(string? stack, string name, string found) =>
        Assert.Equal(found, Find(Container(stack, 50, "proxy"), name, TwoStacks));

    [Fact]
    public void A_stack_s_own_service_comes_before_another_one_on_an_earlier_network() => Assert.Equal(
        "2", Find(Container("z", 50, "proxy", "own"), "db", "proxy a_db 1", "proxy db 1", "own z_db 2", "own db 2"));

    [Theory]
    [InlineData(11, "11 12 13")]
    [InlineData(12, "11 12 13")]
    [InlineData(50, "11")]
    public void Only_a_service_s_own_tasks_find_the_starting_ones(byte asker, string found) =>
        Assert.Equal(found, Find(Container(null, asker, "net"), "tasks.db", "net tasks.db 11", "net tasks.starting.db 12 13"));

    [Fact]
    public void A_task_does_not_take_another_stack_s_starting_tasks_for_its_peers() => Assert.Equal("12 22", Find(
        Container("z", 12, "proxy"), "tasks.db",
        [.. TwoStacks, "proxy tasks.starting.a_db 21", "proxy tasks.starting.z_db 22", "proxy tasks.starting.db 21 22"]));

    [Fact]
    public void The_tasks_of_a_service_share_one_view()
    {
        SandboxFile[] tasks = [Task("c1", "db", 11), Task("c2", "db", 12), Task("c3", "web", 50)];
        var table = Table(tasks, ["net tasks.db 11", "net tasks.starting.db 12 13"]);
        Assert.Single(table.Networks, network => network.IsView);
        Assert.Equal([3, 3, 1], tasks.Select(task =>
            new NameIndex(table).Find(ResolverPlan.Listen(task.Request, "", 0, NoNetworks).Networks, "tasks.db")!.Value.Length));

        static SandboxFile Task(string id, string service, byte address)
        {
            var file = Container(null, address, "net");
            return file with { Request = file.Request with { Id = id, Service = service } };
        }
    }

    [Fact]
    public void A_task_s_hostname_follows_the_managers_if_they_list_it()
    {
        Assert.Equal("9", Find(Container(null, 50, "net"), "box", "net box 9"));
        Assert.Equal("50", Find(Container(null, 50, "net"), "box"));
    }

    [Fact]
    public void A_task_has_its_own_names_before_the_managers_list_them() => Assert.Equal("12", Find(Replica(), "db"));

    [Theory]
    [InlineData("db", "12 13")]
    [InlineData("members", "12 13 2")]
    [InlineData("a-db-1", "12")]
    public void An_own_name_has_the_task_first_and_then_its_peers_but_not_the_task_that_it_replaces(string name, string found)
    {
        string[] rows =
        [
            "net a_db 1", "net db 1", "net tasks.db 11 13", "net a_arbiter 2", "net arbiter 2", "net members 1 2", "net tasks.members",
            "net a-db-1 11", $"net a_db.1.{new string('o', 25)} 11", $"net a_db.2.{new string('p', 25)} 13",
        ];
        Assert.Equal(found, Find(Replica(), name, rows));
        Assert.True(Index(Replica(), rows).Resolve([.. NameViewPlan.Ids(Replica().Request)], name)?.IsOrdered);
    }

    [Fact]
    public void A_reverse_query_gets_the_task_s_name()
    {
        var file = Container(null, 12, "net");
        var index = Index(file, ["net member-1 12", "net tasks.starting.web 12", $"net {TaskName} 12"]);
        Assert.Equal(TaskName, index.FindReverse(ResolverPlan.Listen(file.Request, "", 0, NoNetworks).Networks, "12.0.0.10.in-addr.arpa"));
    }

    [Fact]
    public void The_work_for_the_views_of_starting_services_grows_as_their_number_does() => Growth.AssertLinear(count =>
    {
        var (template, files, names) = (Container("a", 1, "net"), new List<SandboxFile>(), new List<ServiceName>());
        foreach (var number in Enumerable.Range(0, count))
        {
            var address = new IPAddress([10, 0, (byte)(number >> 8), (byte)number]);
            names.Add(new("net", $"tasks.starting.s{number}", [address]));
            files.Add(template with
            {
                Request = template.Request with { Id = $"c{number}" },
                Sandbox = template.Sandbox with { Endpoints = [template.Sandbox.Endpoints[0] with { Address = address }] },
            });
        }

        return () => Assert.Equal(
            count, ResolverPlan.Names(new() { Version = 1, Names = [.. names] }, files, NoNetworks).Networks.Count(one => one.IsView));
    });

    private static SandboxFile Replica()
    {
        var file = Container("a", 12, "net");
        var names = OwnName.FromLabels(new Dictionary<string, string> { [OwnName.Label] = "net/db,net/members,net/a-db-1" });
        return file with { Request = file.Request with { Name = $"a_db.1.{new string('n', 25)}", OwnNames = names } };
    }

    private static string Find(SandboxFile asker, string name, params string[] rows) => string.Join(' ', Index(asker, rows)
        .Find(ResolverPlan.Listen(asker.Request, "", 0, NoNetworks).Networks, name)!.Value.Select(a => a.GetAddressBytes()[3]));

    private static NameIndex Index(SandboxFile file, string[] rows) => new(Table([file], rows));

    private static DnsTable Table(SandboxFile[] files, string[] rows)
    {
        var names = rows.Select(row => row.Split(' '))
            .Select(words => new ServiceName(words[0], words[1], [.. words[2..].Select(last => IPAddress.Parse($"10.0.0.{last}"))]));
        return ResolverPlan.Names(new() { Version = 1, Names = [.. names] }, files, NoNetworks);
    }

    private static SandboxFile Container(string? stack, byte address, params string[] networks) => new(
        new()
        {
            Id = "c1", Hostname = "box", IsTask = true, Stack = stack,
            Endpoints = [.. networks.Select(id => new EndpointRequest { NetworkId = id, Aliases = ["box"] })],
        },
        new()
        {
            NetnsPath = "", Ports = [], ResolvConf = "",
            Endpoints = [.. networks.Select(id => new EndpointInfo
            {
                NetworkId = id, InterfaceName = "eth0", Address = new([10, 0, 0, address]), PrefixLength = 24, Mac = PhysicalAddress.None,
            })],
        },
        DnsPort: 0);
}
