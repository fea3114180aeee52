using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Images.Build.Mounts;
using Orchestrator.Worker.Images.Build.Results;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

public sealed class ProvenanceTests
{
    private static readonly string digest = "sha256:" + new string('a', 64);

    [Fact]
    public void A_statement_names_the_image_and_what_it_was_made_from()
    {
        var statement = Write(new());
        Assert.Equal(
            """[{"name":"pkg:docker/shop/web@1?platform=linux%2Farm64","digest":{"sha256":"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"}}]""",
            statement["subject"]!.ToJsonString());
        Assert.Equal("https://slsa.dev/provenance/v0.2", (string?)statement["predicateType"]);
        var predicate = statement["predicate"]!;
        Assert.Equal("""[{"uri":"https://a.example/x.git#main","digest":{"sha1":"c0ffee"}}]""", predicate["materials"]!.ToJsonString());
        Assert.Equal("""{"entryPoint":"web.Dockerfile"}""", predicate["invocation"]!["configSource"]!.ToJsonString());
        Assert.Equal("2026-01-02T03:04:05+00:00", (string?)predicate["metadata"]!["buildStartedOn"]);
    }

    [Fact]
    public void Only_the_longer_form_records_arguments_secrets_and_the_dockerfile()
    {
        var (shorter, longer) = (Write(new()).ToJsonString(), Write(new() { IsMax = true, BuilderId = "https://ci.example/7" }));
        foreach (var word in new[] { "WHO", "eve", "npm", "\"data\"" })
            Assert.DoesNotContain(word, shorter, StringComparison.Ordinal);
        var predicate = longer["predicate"]!;
        Assert.Equal("""{"build-arg:WHO":"eve"}""", predicate["invocation"]!["parameters"]!["args"]!.ToJsonString());
        Assert.Equal("""[{"id":"npm"}]""", predicate["invocation"]!["parameters"]!["secrets"]!.ToJsonString());
        Assert.Equal("https://ci.example/7", (string?)predicate["builder"]!["id"]);
        var source = (string?)predicate["metadata"]!["https://mobyproject.org/buildkit@v1#metadata"]!["source"]!["infos"]![0]!["data"];
        Assert.Equal("FROM scratch\n", Encoding.UTF8.GetString(Convert.FromBase64String(source!)));
    }

    [Theory]
    [InlineData("true", "min")]
    [InlineData("mode=max", "max")]
    [InlineData("type=provenance,mode=min,inline-only=true", "usual")]
    [InlineData("false", "none")]
    [InlineData("mode=max,disabled=true", "none")]
    public void Options_are_read_as_clients_write_them(string text, string expected)
    {
        var problems = new List<Problem>();
        var read = ProvenanceOptions.Parse(text, "provenance", problems);
        Assert.Equal(expected, read switch { null => "none", { IsMax: true } => "max", { IsDefault: true } => "usual", _ => "min" });
        Assert.Empty(problems);
    }

    [Fact]
    public void Every_wrong_parameter_is_reported()
    {
        var problems = new List<Problem>();
        ProvenanceOptions.Parse("mode=some,version=v7,reproducible=maybe,colour=red", "provenance", problems);
        Assert.Equal(4, problems.Count);
    }

    private static JsonNode Write(ProvenanceOptions expected)
    {
        var materials = new BuildMaterials();
        materials.Add(new Material("https://eve:hunter2@a.example/x.git#main", "sha1", "c0ffee"));
        materials.Add(RunMount.Parse("type=secret,id=npm"));
        return JsonNode.Parse(Provenance.Write(
            new()
            {
                Request = new()
                {
                    Context = Stream.Null, DockerfilePath = "web.Dockerfile", Tags = ["shop/web:1"],
                    BuildArgs = ImmutableSortedDictionary<string, string?>.Empty.Add("WHO", "eve"),
                },
                Options = expected,
                Materials = materials,
                Dockerfile = "FROM scratch\n",
                Invocation = "7",
                Started = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
                Finished = new(2026, 1, 2, 3, 4, 6, TimeSpan.Zero),
            }, digest, Platforms.Parse("linux/arm64")))!;
    }
}
