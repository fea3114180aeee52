using Orchestrator.Worker.Images.Build.Remote;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

public sealed class GitReferenceTests
{
    private const string Listed = "a1\trefs/heads/main\na2\trefs/heads/feature/main\na3\trefs/tags/main\na4\trefs/tags/v1\na5\tHEAD\n"
        + "a6\trefs/tags/v2\na7\trefs/tags/v2^{}\na8\trefs/tags/main^{}\n";

    [Theory]
    [InlineData("main", "a1")]
    [InlineData("feature/main", "a2")]
    [InlineData("refs/tags/main", "a8")]
    [InlineData("v2", "a7")]
    [InlineData("v1", "a4")]
    [InlineData("HEAD", "a5")]
    [InlineData("ain", null)]
    public void A_reference_is_the_one_with_the_whole_name(string reference, string? commit) =>
        Assert.Equal(commit, GitCheckout.Find(Listed, reference));
}
