using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Unit.Shared.Http;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Images;

namespace Orchestrator.Tests.Unit.Worker.Engine.Api;

public sealed class EngineResponsesTests
{
    [Fact]
    public void Host_facts_are_read_from_the_machines_files()
    {
        Assert.Equal("Debian GNU/Linux 12 (bookworm)",
            MachineFacts.OsRelease("PRETTY_NAME=\"Debian GNU/Linux 12 (bookworm)\"\nID=debian\n# NAME=x\n")["PRETTY_NAME"]);
    }

    [Theory]
    [InlineData("hello", "hello:latest", true)]
    [InlineData("hello:latest", "hello:latest", true)]
    [InlineData("hel*", "hello:latest", true)]
    [InlineData("*:lat*", "hello:latest", true)]
    [InlineData("*", "team/hello:latest", false)]
    [InlineData("*/hello", "team/hello:latest", true)]
    [InlineData("hell?", "hello:1", true)]
    [InlineData("hell", "hello:1", false)]
    [InlineData("hell[a-o]", "hello:1", true)]
    [InlineData("hell[^o]", "hello:1", false)]
    [InlineData("hell[o", "hello:1", false)]
    public void Image_references_match_shell_patterns(string pattern, string tag, bool matches) =>
        Assert.Equal(matches, ImageFilter.Matches(pattern, tag));

    [Theory]
    [InlineData("hello", "hello:1 hello:2", "hello@sha256:1")]
    [InlineData("hello:1", "hello:1", "")]
    [InlineData("*", "hello:1 hello:2 other:1", "hello@sha256:1")]
    [InlineData("third", null, null)]
    public void An_image_is_listed_with_the_names_that_were_asked_for(string pattern, string? tags, string? digests)
    {
        var image = new ImageRecord
        {
            Id = "sha256:a", ManifestDigest = "sha256:1", Config = new(), RepoTags = ["hello:1", "hello:2",
                "other:1"], RepoDigests = ["hello@sha256:1"],
        };
        var found = ImageFilter.Apply([image], ApiFilters.Parse($$"""{"reference":["{{pattern}}"]}""", "reference"), _ => image, default)
            .SingleOrDefault();
        Assert.Equal((tags, digests),
            (found is null ? null : string.Join(' ', found.RepoTags), found is null ? null : string.Join(' ', found.RepoDigests)));
    }

    [Fact]
    public void Faults_of_the_modules_get_their_status()
    {
        Assert.Equal(404, EngineApi.Translate(new ContainerNotFoundException("x"))!.Status);
        Assert.Equal(409, EngineApi.Translate(new ContainerConflictException("x"))!.Status);
        Assert.Equal(400, EngineApi.Translate(new ContainerStartException("x", 127))!.Status);
        Assert.Equal(500, EngineApi.Translate(new ContainerStartException("x", 128))!.Status);
        Assert.Equal(404, EngineApi.Translate(ImageException.NotFound("x"))!.Status);
        Assert.Equal(400, EngineApi.Translate(ImageException.Bad("x"))!.Status);
        Assert.Equal(401, EngineApi.Translate(new ImageException(ImageFault.Denied, "x"))!.Status);
        Assert.Null(EngineApi.Translate(new InvalidOperationException()));
    }

    [Fact]
    public void A_local_network_with_every_mistake_gets_every_problem()
    {
        var problems = new List<Problem>();
        HostNetworkRequest.Plan("id", new NetworkCreateRequest
        {
            Name = "lan",
            Driver = "ipvlan",
            EnableIpv4 = false,
            Options = new Dictionary<string, string> { ["com.docker.network.driver.mtu"] = "fast", ["parent"] = "eth0" },
            Ipam = new Ipam { Config = [new IpamConfig { Subnet = "10.1.0.0/16", Gateway = "10.2.0.1", IpRange = "10.9.0.0/24" }] },
        }, problems);
        Assert.Equal(
            ["Driver", "EnableIPv4", "IPAM.Config[0].Gateway", "IPAM.Config[0].IPRange", "Options.com.docker.network.driver.mtu",
                "Options.parent"],
            problems.Select(p => p.Where).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("pets", null, "")]
    [InlineData("pets", "10.1.2.0/24", "IPAM.Config")]
    [InlineData("bridge", null, "IPAM.Driver")]
    [InlineData("macvlan", null, "IPAM.Driver")]
    public void The_address_driver_null_needs_a_plugin_s_network_without_subnets(string driver, string? subnet, string fields)
    {
        var problems = new List<Problem>();
        var ipam = new Ipam { Driver = "null", Config = subnet is null ? [] : [new IpamConfig { Subnet = subnet }] };
        HostNetworkRequest.Plan("id", new NetworkCreateRequest { Name = "lan", Driver = driver, Ipam = ipam }, problems);
        Assert.Equal(fields, string.Join(' ', problems.Select(problem => problem.Where)));
    }

    [Fact]
    public void A_subnet_without_gateway_takes_its_first_address()
    {
        var problems = new List<Problem>();
        var network = HostNetworkRequest.Plan("id",
            new NetworkCreateRequest { Name = "lan", Ipam = new Ipam { Config = [new IpamConfig { Subnet = "10.1.2.0/24" }] } }, problems);
        Assert.Empty(problems);
        Assert.Equal("10.1.2.1", Assert.Single(network.Subnets).Gateway.ToString());
    }

    [Fact]
    public async Task A_build_that_asks_for_too_much_is_refused_with_everything()
    {
        var router = ApiCall.Router();
        router.Map("POST", "/build", Permission.Admin, r =>
        {
            BuildQuery.Read(r, _ => []);
            return r.ReplyAsync(200);
        });
        var refused = await ApiCall.SendAsync(
            router, "POST", "/build?t=x&remote=folder&squash=1&version=3&memory=much&buildargs=[]&allow=[%22all%22]");
        Assert.Equal(400, refused.Status);
        Assert.Equal(["allow", "buildargs", "memory", "remote", "squash", "version"], refused.Json.GetProperty("Problems").EnumerateArray()
            .Select(p => p.GetProperty("Where").GetString()!).Order(StringComparer.Ordinal));
        const string Stock = "/build?buildargs=%7B%22A%22%3A%221%22%7D&cachefrom=null&cgroupparent=&cpuperiod=0&cpuquota=0&cpusetcpus=&cpusetmems=&cpushares=0&dockerfile=Dockerfile&labels=%7B%7D&memory=0&memswap=0&networkmode=default&rm=1&shmsize=0&t=x&target=&ulimits=null&version=1";
        Assert.Equal(200, (await ApiCall.SendAsync(router, "POST", Stock)).Status);
    }
}
