using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.BuildKit;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Tests.Unit.Worker.Images.BuildKit;

/// <summary>The translation of BuildKit's solve requests into the builder's request.</summary>
public sealed class SolveTests
{
    private static readonly Dictionary<string, string> none = [];

    [Fact]
    public void Attributes_become_the_request_that_the_classic_build_makes_too()
    {
        var read = Read(new()
        {
            ["filename"] = "build/Dockerfile", ["target"] = "release", ["build-arg:WHO"] = "eve", ["label:tier"] = "web", ["no-cache"] = "",
            ["image-resolve-mode"] = "pull",
            ["force-network-mode"] = "host", ["add-hosts"] = "db=10.0.0.7,cache=10.0.0.8", ["shm-size"] = "1048576",
            ["ulimit"] = "nofile=1024:2048,nproc=5", ["memory"] = "64000000",
            ["context:base"] = "docker-image://alpine:3", ["context:data"] = "local:data", ["context:next"] = "input:other",
            ["context:src::linux/amd64"] = "https://host/a.git#main",
        }, new() { ["other"] = "sha256:abc" });
        var request = read.ToRequest(["network.host"]);

        Assert.Equal(("build/Dockerfile", "release", true, true), (request.DockerfilePath, request.Target, request.NoCache, request.Pull));
        Assert.Equal(("eve", "web"), (request.BuildArgs["WHO"], request.Labels["tier"]));
        Assert.Equal(["db:10.0.0.7", "cache:10.0.0.8"], request.Host.ExtraHosts);
        Assert.Equal(("host", 1048576L, 64000000L), (request.Host.NetworkMode, request.Host.ShmSize, request.Host.Memory));
        Assert.Equal([("nofile", 1024L, 2048L), ("nproc", 5L, 5L)], request.Host.Ulimits.Select(u => (u.Name, u.Soft, u.Hard)));
        Assert.Equal(["base=docker-image://alpine:3", "next=docker-image://sha256:abc", "src=https://host/a.git#main"],
            request.Contexts.Select(c => $"{c.Key}={c.Value}"));
        Assert.Equal("data", read.Folders["data"]);
        Assert.Contains("network.host", request.Allowed);
    }

    [Fact]
    public void A_client_asks_for_platforms_and_for_provenance()
    {
        var request = Read(
            new()
            {
                ["platform"] = "linux/arm64/v8,linux/arm/v7,linux/aarch64", ["attest:provenance"] = "mode=max", ["vcs:revision"] = "c0ffee",
            })
            .ToRequest([]);
        Assert.Equal(["linux/arm64", "linux/arm/v7"], request.Platforms.Select(p => p.ToString()));
        Assert.Equal((true, "c0ffee"), (request.Provenance!.IsMax, request.SourceControl["revision"]));
    }

    [Fact]
    public void The_cache_can_be_left_out_for_single_stages()
    {
        var request = Read(new() { ["no-cache"] = "test,2" }).ToRequest([]);
        Stage Named(int index, string? name) => new(index, name, new() { Keyword = "FROM", Line = 1, Text = "FROM a" }, []);

        Assert.False(request.NoCache);
        Assert.Equal([true, false, true], new[] { Named(0, "test"), Named(1, "release"), Named(2, null) }.Select(request.SkipsCache));
    }

    [Fact]
    public void All_wrong_attributes_are_reported_together()
    {
        var refusal = Assert.Throws<ImageException>(() => Read(new()
        {
            ["platform"] = "linux/s390x,windows/amd64", ["shm-size"] = "much", ["ulimit"] = "nofile",
            ["context:a"] = "oci-layout://x", ["attest:sbom"] = "",
        })).Message;

        foreach (var part in new[] { "platform: windows/amd64: this host builds images for linux only", "shm-size: 'much'",
            "ulimit: 'nofile'", "context:a: 'oci-layout://x'", "attest:sbom: orch has no scanner" })
            Assert.Contains(part, refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Outputs_keep_the_numbers_by_which_the_client_knows_them()
    {
        var read = SolveOutputs.Read(new()
        {
            Outputs =
            {
                new TypedAttributes { Type = "moby", Attributes = { ["name"] = "shop/web:1,shop/web:2", ["push"] = "true" } },
                new TypedAttributes { Type = "local" },
                new TypedAttributes { Type = "oci", Attributes = { ["name"] = "shop/web:1" } },
            },
        });

        Assert.Equal([(BuildExportKind.Image, 0), (BuildExportKind.Files, 1), (BuildExportKind.Archive, 2)],
            read.Outputs.Select(o => (o.Kind, o.Number)));
        Assert.Equal(["shop/web:1", "shop/web:2"], read.Pushed);
    }

    [Fact]
    public void The_single_output_of_older_clients_counts()
    {
        var read = SolveOutputs.Read(new() { FirstOutput = "moby", FirstOutputAttributes = { ["name"] = "web" } });
        Assert.Equal(["web"], Assert.Single(read.Outputs).Names);
        Assert.Empty(SolveOutputs.Read(new()).Outputs);
    }

    [Fact]
    public void Caches_are_in_registries_and_folders()
    {
        Assert.Equal(
            ["shop/a", "shop/b"],
            Read(new() { ["cache-from"] = "shop/a", ["cache-imports"] = """[{"Type":"registry","Attrs":{"ref":"shop/b"}}]""" })
                .ToRequest([]).CacheFrom.Select(c => c.Name));
        Assert.Contains("type=gha", Assert.Throws<ImageException>(() => Read(new() { ["cache-imports"] = """[{"Type":"gha"}]""" })).Message,
            StringComparison.Ordinal);

        var solve = new SolveRequest
        {
            Cache = new()
            {
                Exports = { new TypedAttributes { Type = "inline" }, new TypedAttributes
                {
                    Type = "registry", Attributes = { ["ref"] = "shop/cache" },
                } },
            },
        };
        solve.Cache.Exports.Add(new TypedAttributes { Type = "local", Attributes = { ["dest"] = "out", ["mode"] = "max" } });
        Assert.Equal(
            [new(CacheKind.Image, ""), new(CacheKind.Registry, "shop/cache"), new(CacheKind.Folder, "out") { HasAllStages = true }],
            SolveOutputs.Read(solve).Caches.ToList());
        solve.Cache.Exports.Add(new TypedAttributes { Type = "local", Attributes = { ["mode"] = "all" } });
        Assert.Equal(
            "cache-to: type=local needs dest; cache-to: mode=all must be min or max",
            Assert.Throws<ImageException>(() => SolveOutputs.Read(solve)).Message);
    }

    [Fact]
    public void A_cache_that_is_a_name_of_the_image_is_pushed_and_stays()
    {
        var read = SolveOutputs.Read(new()
        {
            Outputs = { new TypedAttributes { Type = "moby", Attributes = { ["name"] = "shop/web" } } },
            Cache = new() { Exports = { new TypedAttributes { Type = "registry", Attributes = { ["ref"] = "shop/web:latest" } } } },
        });
        Assert.Equal("shop/web:latest", Assert.Single(read.Pushed));
        Assert.Empty(read.Caches);
    }

    [Theory]
    [InlineData("[null]")]
    [InlineData("[{}]")]
    [InlineData("""[{"Type":"image","Attrs":{"name":null}}]""")]
    [InlineData("no")]
    public void A_parameter_that_is_not_the_expected_JSON_is_refused(string text) =>
        Assert.Contains(
            "not the expected JSON", Assert.Throws<ImageException>(() => SolveOutputs.Parse(text, [])).Message, StringComparison.Ordinal);

    [Fact]
    public void What_a_build_keeps_after_its_end_is_disposed_of_at_once()
    {
        using var job = new BuildJob(new() { Ref = "b1" }, TimeProvider.System);
        var (early, late) = (new MemoryStream(), new MemoryStream());
        job.Keep(early);
        job.End();
        job.Keep(late);
        Assert.Equal((false, false), (early.CanRead, late.CanRead));
    }

    [Theory]
    [InlineData("s3", "name", "x", "unknown type 's3'")]
    [InlineData("image", "annotation.a", "b", "'annotation.a' is not supported")]
    [InlineData("oci", "tar", "false", "as an archive only")]
    [InlineData("image", "compression", "zstd", "compression=zstd")]
    public void An_output_that_cannot_be_made_is_refused(string type, string name, string value, string reason) => Assert.Contains(
        reason,
        Assert.Throws<ImageException>(
            () => SolveOutputs.Read(new() { Outputs = { new TypedAttributes { Type = type, Attributes = { [name] = value } } } })).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_result_comes_back_as_the_image_that_it_was()
    {
        var inputs = new Dictionary<string, Definition> { ["base"] = LinkedBuilds.FromImage("sha256:abc"), ["empty"] = new() };
        Assert.Equal(["base=sha256:abc"], LinkedBuilds.ImagesOf(inputs).Select(i => $"{i.Key}={i.Value}"));
    }

    private static SolveAttributes Read(Dictionary<string, string> attributes, Dictionary<string, string>? inputs = null) =>
        SolveAttributes.Read(attributes, inputs ?? none, _ => []);
}
