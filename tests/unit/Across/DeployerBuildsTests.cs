using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Tests.Unit.Manager.Users;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Images.Build;

namespace Orchestrator.Tests.Unit.Across;

public sealed class DeployerBuildsTests
{
    [Theory]
    [InlineData("networkmode=host", "network:host")]
    [InlineData("networkmode=bank_net", "only an admin")]
    [InlineData("networkmode=container:bank_db.1", "only an admin")]
    [InlineData("""allow=["network.host"]""", "network:host")]
    [InlineData("""allow=["security.insecure"]""", "privileged")]
    [InlineData("""securityopt=["seccomp=unconfined"]""", "security-options")]
    [InlineData("""ssh={"default":"/run/orch/orch.sock"}""", "ssh: only an admin")]
    [InlineData("cgroupparent=/", "cgroupparent: only an admin")]
    [InlineData("""cachefrom=["bank_db"]""", "cachefrom: only an admin")]
    [InlineData("remote=https://192.0.2.1/context.tar", "remote-sources")]
    [InlineData("version=2", "DOCKER_BUILDKIT=0")]
    [InlineData("t=shop_web&t=bank_db", "another stack would run this image")]
    [InlineData("future=1", "future: only an admin")]
    public async Task A_deployer_cannot_build_with(string query, string expected)
    {
        var refused = await Assert.ThrowsAsync<ApiException>(() => ConfineAsync(query));
        Assert.Equal(403, refused.Status);
        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deployer_cannot_use_the_images_sources_caches_or_kept_contexts_of_others_in_a_build()
    {
        var build = await ConfineAsync("t=shop_web&version=1&cachefrom=[]&cgroupparent=&ulimits=null&networkmode=default&contextmark=abc");
        Assert.Null(build.RefuseImage!("busybox"));
        Assert.NotNull(build.RefuseImage("bank_db"));
        Assert.NotNull(build.RemoteRefusal);
        Assert.NotEqual("key", build.Scoped("key"), StringComparer.Ordinal);
        Assert.Equal("ci/abc", build.ContextMark);
        Assert.False(build.IsForPreviews);
    }

    private static async Task<BuildRequest> ConfineAsync(string query)
    {
        var (scene, http) = (await UserScene.CreateAsync(), new DefaultHttpContext());
        http.Request.QueryString = new($"?{query}");
        http.Features.Set(UserAccess.Describe(scene.User("ci"), () => scene.State));
        var request = new ApiRequest(http, new Dictionary<string, string>(StringComparer.Ordinal), ApiVersion.Newest);
        return DeployerBuilds.Confine(request, BuildQuery.Read(request, _ => []));
    }
}
