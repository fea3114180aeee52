using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Plan;

public sealed class LinkPlanTests
{
    private static readonly StoredContainer Store = new()
    {
        Id = new string('c', 64),
        Name = "redis",
        Created = default,
        ImageId = "sha256:1",
        HostConfig = new HostConfig(),
        Config = new ContainerConfig
        {
            Env = ["PASSWORD=x=y", "PATH=/bin", "HOME=/root", "EMPTY="],
            ExposedPorts = new[] { "6380/tcp", "53/udp", "6379/tcp", "80/tcp" }.ToDictionary(p => p, _ => new EmptyObject()),
        },
    };

    [Theory]
    [InlineData("db", "db", "db")]
    [InlineData("db:store", "db", "store")]
    [InlineData("/db:/web/store", "db", "store")]
    public void A_link_is_read_as_docker_writes_it(string text, string name, string alias) =>
        Assert.Equal((name, alias), LinkPlan.Parse(text));

    [Theory]
    [InlineData("")]
    [InlineData("db:")]
    [InlineData(":store")]
    [InlineData("a:b:c")]
    [InlineData("a b:c")]
    public void An_invalid_link_is_refused(string text) => Assert.Null(LinkPlan.Parse(text));

    [Fact]
    public void The_variables_say_where_the_target_s_ports_are_and_what_its_variables_were() => Assert.Equal(
        [
            "MY_DB_PORT=tcp://172.17.0.2:80",
            "MY_DB_PORT_80_TCP=tcp://172.17.0.2:80", "MY_DB_PORT_80_TCP_ADDR=172.17.0.2", "MY_DB_PORT_80_TCP_PORT=80",
            "MY_DB_PORT_80_TCP_PROTO=tcp",
            "MY_DB_PORT_6379_TCP=tcp://172.17.0.2:6379", "MY_DB_PORT_6379_TCP_ADDR=172.17.0.2", "MY_DB_PORT_6379_TCP_PORT=6379",
            "MY_DB_PORT_6379_TCP_PROTO=tcp",
            "MY_DB_PORT_6379_TCP_START=tcp://172.17.0.2:6379", "MY_DB_PORT_6379_TCP_PORT_START=6379",
            "MY_DB_PORT_6379_TCP_END=tcp://172.17.0.2:6380", "MY_DB_PORT_6379_TCP_PORT_END=6380",
            "MY_DB_PORT_6380_TCP=tcp://172.17.0.2:6380", "MY_DB_PORT_6380_TCP_ADDR=172.17.0.2", "MY_DB_PORT_6380_TCP_PORT=6380",
            "MY_DB_PORT_6380_TCP_PROTO=tcp",
            "MY_DB_PORT_53_UDP=udp://172.17.0.2:53", "MY_DB_PORT_53_UDP_ADDR=172.17.0.2", "MY_DB_PORT_53_UDP_PORT=53",
            "MY_DB_PORT_53_UDP_PROTO=udp",
            "MY_DB_NAME=/web/my-db", "MY_DB_ENV_PASSWORD=x=y", "MY_DB_ENV_EMPTY=",
        ],
        LinkPlan.Variables("web", new LinkedContainer("my-db", Store, "172.17.0.2")));

    [Fact]
    public void A_new_address_replaces_the_line_of_the_link_alone()
    {
        const string others = "127.0.0.1\tlocalhost\n10.0.0.7\tdb\n";
        var text = HostsFile.Link(others, [new("db", Store, "172.17.0.2")]);
        Assert.Equal(others + "172.17.0.2\tdb cccccccccccc redis\n", text);
        text = HostsFile.Link(text, [new("db", Store, "172.17.0.9")]);
        Assert.Equal(others + "172.17.0.9\tdb cccccccccccc redis\n", text);
        Assert.Equal(others, HostsFile.Unlink(text, "db", "cccccccccccc"));
    }
}
