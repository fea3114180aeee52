using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Unit.Worker.Images;

public sealed class PlatformPlanTests
{
    [Theory]
    [InlineData("linux/amd64", "linux/amd64")]
    [InlineData("linux/amd64/v3", "linux/amd64/v3")]
    [InlineData("linux/amd64/v2", "linux/amd64")]
    [InlineData("linux/arm64", "linux/arm64/v8")]
    [InlineData("linux/arm", "linux/arm/v7")]
    [InlineData("linux/arm/v6", "linux/arm/v5")]
    [InlineData("linux/riscv64", null)]
    public void The_manifest_that_fits_best_is_chosen(string wanted, string? chosen) =>
        Assert.Equal(
            chosen,
            PlatformPlan.Find(Index("linux/arm/v5", "linux/amd64/v3", "linux/amd64", "linux/arm/v7", "linux/arm64/v8", "unknown/unknown"),
                Platforms.Parse(wanted))?.Digest);

    [Fact]
    public void Without_a_matching_manifest_the_error_names_the_available_platforms()
    {
        var index = Index("linux/arm/v7", "linux/s390x", "unknown/unknown");
        Assert.Null(PlatformPlan.Find(index, Platforms.Parse("linux/amd64")));
        var refused = PlatformPlan.Missing(index, Platforms.Parse("linux/amd64"), "web:1");
        Assert.Equal(
            "no matching manifest for linux/amd64 in the manifest list entries of web:1: it is available for linux/arm/v7, linux/s390x",
            refused.Message);
    }

    [Theory]
    [InlineData("linux/x86_64", "linux/amd64")]
    [InlineData("aarch64", "linux/arm64")]
    [InlineData("linux/arm64/v8", "linux/arm64")]
    [InlineData("armhf", "linux/arm/v7")]
    [InlineData("linux/arm/6", "linux/arm/v6")]
    [InlineData("Windows/amd64", "windows/amd64")]
    public void A_platform_has_one_name_however_it_is_written(string written, string name) =>
        Assert.Equal(name, Platforms.Parse(written).ToString());

    /// <summary>The messages are Docker's.</summary>
    [Theory]
    [InlineData("linux/amd64,linux/arm64", "\"amd64,linux\" is an invalid component of \"linux/amd64,linux/arm64\": platform specifier component must match \"^[A-Za-z0-9_-]+$\": invalid argument")]
    [InlineData("", "\"\" is an invalid component of \"\": platform specifier component must match \"^[A-Za-z0-9_-]+$\": invalid argument")]
    [InlineData("toaster", "\"toaster\": unknown operating system or architecture: invalid argument")]
    [InlineData("a/b/c/d", "\"a/b/c/d\": cannot parse platform specifier: invalid argument")]
    public void An_invalid_platform_is_refused(string written, string sentence) =>
        Assert.Equal(sentence, Assert.Throws<FormatException>(() => Platforms.Parse(written)).Message);

    private static OciIndex Index(params string[] platforms) => new()
    {
        Manifests = [.. platforms.Select(p => new Descriptor
        {
            MediaType = MediaTypes.Manifest,
            Digest = p,
            Platform = new() { Os = p.Split('/')[0], Architecture = p.Split('/')[1], Variant = p.Split('/').ElementAtOrDefault(2) },
        })],
    };
}
