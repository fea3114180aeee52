using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Images;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class TaskImageTests
{
    private const string Update = "and: orch service update --with-registry-auth web";
    private const string Build = "; if no registry has it, build it again and run: orch service update --image app:1 web";

    [Theory]
    [InlineData("app:1", ImageFault.NotFound, false, Build)]
    [InlineData("app:1", ImageFault.Denied, false, $"; for a login, run orch login {Update}{Build}")]
    [InlineData("app:1", ImageFault.Denied, true, $"; for a new login, run orch login {Update}")]
    [InlineData("r.lab/app:1", ImageFault.Denied, false, $"; for a login, run orch login r.lab {Update}")]
    [InlineData("app:1", ImageFault.Busy, true, "; wait until the registry's limit allows more pulls")]
    [InlineData("app:1", ImageFault.Unreachable, false, "")]
    public async Task The_advice_after_a_failed_pull_fits_its_cause(string name, ImageFault fault, bool hasLogin, string advice)
    {
        var request = new TaskPullRequest
        {
            Image = $"{name}@sha256:{new string('1', 64)}", Service = "web", Version = 1, IsRepeated = false,
            Credentials = hasLogin ? new() { Username = "ann", Password = "old" } : new(),
        };
        var failure = new ImageException(fault, "no") { IsRateLimit = fault == ImageFault.Busy };
        var source = new ImageSource(_ => false, (_, _) => throw failure);

        var failed = await Assert.ThrowsAsync<PullFailedException>(() => new PullBackoff(TimeProvider.System, () => 0)
            .PullAsync(() => request, source, _ => ValueTask.CompletedTask, TestContext.Current.CancellationToken));

        Assert.Equal(advice, PullAdvice.For(request.Image, "web", failed.Failure));
    }
}
