using System.Net;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Unit.Worker.Images.Registry;

public sealed class RedirectPlanTests
{
    private static readonly Uri registry = new("https://registry.example:5000/v2/app/blobs/sha256:1");

    [Theory]
    [InlineData("/v2/other/blobs/sha256:1", true, false)]
    [InlineData("https://registry.example/v2/app/blobs/sha256:1", true, false)]
    [InlineData("https://registry.example/bucket/1?signature=2", false, false)]
    [InlineData("https://registry.example:9000/bucket/docker/registry/v2/blobs/1", false, false)]
    [InlineData("https://registry.example:5001/v2/app/blobs/sha256:1", false, false)]
    [InlineData("https://storage.example/v2/1", false, false)]
    [InlineData("http://registry.example:5000/v2/app/blobs/sha256:1", false, true)]
    [InlineData("http://storage.example/1", false, true)]
    public void Only_the_registry_itself_gets_the_credentials_and_never_without_encryption(string location, bool isOwn, bool isDowngrade)
    {
        var to = new Uri(location, location[0] == '/' ? UriKind.Relative : UriKind.Absolute);
        var (method, address) = RedirectPlan.Next(HttpMethod.Get, registry, HttpStatusCode.TemporaryRedirect, to)!.Value;
        Assert.Equal((HttpMethod.Get, isOwn, isDowngrade),
            (method, RedirectPlan.IsOwn(registry, address), RedirectPlan.IsDowngrade(registry, address)));
    }

    [Fact]
    public void An_upload_that_is_redirected_to_another_page_becomes_a_question()
    {
        Assert.Equal(HttpMethod.Get, RedirectPlan.Next(HttpMethod.Post, registry, HttpStatusCode.SeeOther, registry)?.Method);
        Assert.Equal(HttpMethod.Post, RedirectPlan.Next(HttpMethod.Post, registry, HttpStatusCode.PermanentRedirect, registry)?.Method);
        Assert.Null(RedirectPlan.Next(HttpMethod.Get, registry, HttpStatusCode.OK, null));
    }
}
