using System.Text;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Tests.Unit.Cli.Commands.Volumes;

/// <summary>The flags and commands of <c>orch volume</c> for cluster volumes.</summary>
public sealed class ClusterVolumeCommandTests
{
    private const string Data = """
        {"Name":"data","Driver":"ceph","ClusterVolume":{"ID":"id","Version":{"Index":7},"Spec":{"Group":"set","Availability":"active"},
        "Error":"no \u001b[2Jroom"}}
        """;

    [Fact]
    public async Task Every_flag_of_create_reaches_the_spec()
    {
        var spec = await CreateAsync(
            "--scope multi --sharing onewriter --type mount --group set --availability pause --required-bytes 1k --limit-bytes 2k "
            + "--secret password=key --topology-required zone=a,rack=1 --topology-required zone=b --topology-preferred zone=b");
        var access = spec!.AccessMode!;
        Assert.Equal((VolumeScope.ManyNodes, VolumeSharing.OneWriter, true), (access.Scope, access.Sharing, access.BlockVolume is null));
        Assert.Equal(("set", VolumeAvailability.Pause), (spec.Group, spec.Availability!.Value));
        Assert.Equal(new() { RequiredBytes = 1024, LimitBytes = 2048 }, spec.CapacityRange);
        Assert.Equal(new() { Key = "password", Secret = "key" }, Assert.Single(spec.Secrets));
        Assert.Equal([2, 1], spec.AccessibilityRequirements!.Requisite.Select(topology => topology.Segments.Count));
        Assert.Equal("b", Assert.Single(spec.AccessibilityRequirements.Preferred).Segments["zone"]);
    }

    [Fact]
    public async Task One_flag_makes_a_cluster_volume_with_the_defaults_of_docker()
    {
        Assert.Null(await CreateAsync("--label a=b"));
        var access = (await CreateAsync("--group set"))!.AccessMode!;
        Assert.Equal((VolumeScope.OneNode, VolumeSharing.None, true), (access.Scope, access.Sharing, access.BlockVolume is not null));
    }

    [Theory]
    [InlineData("--scope", "all")]
    [InlineData("--sharing", "some")]
    [InlineData("--type", "file")]
    [InlineData("--availability", "off")]
    [InlineData("--required-bytes", "much")]
    public async Task A_wrong_value_is_refused_with_its_flag(string flag, string value)
    {
        await using var engine = await FakeEngine.StartAsync();
        var ran = await engine.RunAsync("volume", "create", flag, value, "data");
        Assert.NotEqual(0, ran.Code);
        Assert.Contains(flag, ran.Error, StringComparison.Ordinal);
        Assert.Empty(engine.Calls);
    }

    [Fact]
    public async Task An_update_names_the_version_that_it_has_read()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /volumes/data", Data).On("PUT /volumes/id", "");
        Assert.Equal(0, (await engine.RunAsync("volume", "update", "--availability", "drain", "data")).Code);
        Assert.Equal("PUT /volumes/id?version=7", engine.Calls[^1].Call);
        Assert.Contains("\"Availability\":\"drain\"", engine.Calls[^1].Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_list_of_cluster_volumes_leaves_out_the_others_and_shows_the_plugins_error_as_text()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /volumes", $$"""{"Volumes":[{"Name":"own","Driver":"local"},{{Data}}]}""");
        var lines = (await engine.RunAsync("volume", "ls", "--cluster")).Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(
            ["VOLUME NAME GROUP DRIVER AVAILABILITY STATUS", @"data set ceph active pending creation: no \u001b[2Jroom"],
            lines.Select(line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries))));
    }

    private static async Task<ClusterVolumeSpec?> CreateAsync(string flags)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("POST /volumes/create", Data);
        var ran = await engine.RunAsync(["volume", "create", "--driver", "ceph", .. flags.Split(' '), "data"]);
        Assert.Equal((0, "data\n"), (ran.Code, ran.Out));
        Assert.Matches(@"^WARNING: no [^\e]+room", ran.Error);
        return ModelJson.Read<VolumeCreateRequest>(Encoding.UTF8.GetBytes(engine.Calls[^1].Body)).ClusterVolumeSpec;
    }
}
