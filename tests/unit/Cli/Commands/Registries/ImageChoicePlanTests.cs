using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Unit.Cli.Commands.Registries;

public sealed class ImageChoicePlanTests
{
    private static readonly string Old = "sha256:" + new string('1', 64), New = "sha256:" + new string('2', 64);

    [Theory]
    [InlineData(ImageLookupOutcome.NotFound, "Correct the image's name or tag")]
    [InlineData(ImageLookupOutcome.Refused, "Run \"orch login r.lab\"")]
    [InlineData(ImageLookupOutcome.Limited, "Try again later")]
    [InlineData(ImageLookupOutcome.Unavailable, "Try again when the registry works")]
    public void A_failure_keeps_a_running_digest_and_refuses_a_new_image_with_the_advice_for_its_cause(
        ImageLookupOutcome outcome, string advice)
    {
        var failed = new ImageLookup { Outcome = outcome, Error = "why" };
        var running = Wanted($"r.lab/db:1@{Old}");

        var kept = ImageChoicePlan.Plan(running, failed);

        Assert.Equal(($"r.lab/db:1@{Old}", null), (kept.Image.Name, kept.Error));
        Assert.StartsWith("db keeps its image (sha256:111111111111): cannot look up", kept.Warning, StringComparison.Ordinal);
        Assert.All(
            [running with { IsDemanded = true }, Wanted(null), Wanted($"r.lab/db:0@{Old}")],
            wanted => Assert.Contains($"why. {advice}", ImageChoicePlan.Plan(wanted, failed).Error, StringComparison.Ordinal));
    }

    [Fact]
    public void A_refusal_by_a_rule_of_the_registry_is_not_called_an_outage() => Assert.EndsWith(
        "412. Check the registry's rules for this image, or ask its operator",
        ImageChoicePlan.Explain("r.lab/db:1", new() { Outcome = ImageLookupOutcome.Unavailable, Error = "412", IsRejected = true }),
        StringComparison.Ordinal);

    [Theory]
    [InlineData(null, true)]
    [InlineData("r.lab/db:1", false)]
    public void A_name_is_left_to_the_nodes_that_have_the_image_or_run_it_already(string? deployed, bool isOnNodes)
    {
        var choice = ImageChoicePlan.Plan(Wanted(deployed), new() { Outcome = ImageLookupOutcome.Refused, IsOnNodes = isOnNodes });
        Assert.Equal(("r.lab/db:1", null), (choice.Image.Name, choice.Error));
        Assert.NotNull(choice.Warning);
    }

    [Fact]
    public void A_digest_that_the_manager_has_stored_beside_the_name_is_kept_too()
    {
        var deployed = Wanted("r.lab/db:1").Deployed!;
        var wanted = Wanted(null) with { Deployed = deployed with { TaskTemplate = deployed.TaskTemplate with { ImageDigest = Old } } };
        Assert.Equal($"r.lab/db:1@{Old}", ImageChoicePlan.Plan(wanted, new() { Outcome = ImageLookupOutcome.Limited }).Image.Name);
    }

    [Fact]
    public void A_stated_digest_needs_no_registry()
    {
        var choice = ImageChoicePlan.Plan(new("db", $"r.lab/db@{Old}", null), new() { Outcome = ImageLookupOutcome.Unavailable });
        Assert.Equal(($"r.lab/db@{Old}", null, null), (choice.Image.Name, choice.Error, choice.Warning));
    }

    [Fact]
    public void An_image_gets_only_its_own_platforms()
    {
        var choice = ImageChoicePlan.Plan(Wanted($"r.lab/db:1@{Old}", "amd64"), Index(New, "arm=a", "arm=b", "arm64=c"));
        Assert.Equal(($"r.lab/db:1@{New}", true), (choice.Image.Name, choice.HasMoved));
        Assert.Equal(["arm", "arm64"], choice.Image.Platforms.Select(platform => platform.Architecture));
    }

    [Theory]
    [InlineData("amd64,,arm64,unknown", "amd64,,arm64,unknown")]
    [InlineData("amd64", "amd64,arm64")]
    public void The_running_digest_keeps_its_platforms_unless_the_file_had_chosen_one(string deployed, string expected)
    {
        var choice = ImageChoicePlan.Plan(Wanted($"r.lab/db:1@{Old}", deployed.Split(',')), Index(Old, "amd64=a", "arm64=b"));
        Assert.Equal(expected, string.Join(',', choice.Image.Platforms.Select(platform => platform.Architecture)));
    }

    [Theory]
    [InlineData("amd64", true)]
    [InlineData("amd64,arm64", false)]
    [InlineData("s390x", false)]
    public void Two_indexes_are_the_same_if_no_node_would_get_another_image(string nodes, bool isSame) => Assert.Equal(
        isSame, Index(Old, "amd64=a", "arm64=b").HasSameImages(Index(New, "amd64=a", "arm64=c"), nodes.Split(',')));

    internal static ImageLookup Index(string digest, params string[] images)
    {
        var manifests = images.Select(image => image.Split('='))
            .Select(pair => new DistributionDescriptor { Digest = pair[1], Platform = new() { Os = "linux", Architecture = pair[0] } })
            .ToList();
        return new() { Digest = digest, Manifests = manifests, Platforms = [.. manifests.Select(manifest => manifest.Platform!)] };
    }

    private static WantedImage Wanted(string? deployed, params string[] architectures)
    {
        var placement = new Placement { Platforms = [.. architectures.Select(one => new Platform { Os = "linux", Architecture = one })] };
        var task = new TaskSpec { ContainerSpec = new() { Image = deployed ?? "" }, Placement = placement };
        return new("db", "r.lab/db:1", deployed is null ? null : new() { Name = "db", TaskTemplate = task });
    }
}
