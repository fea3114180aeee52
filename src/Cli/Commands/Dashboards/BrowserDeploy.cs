using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Commands.Stacks.Mounts;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>A deploy for a browser, which gets the messages of all stages with the manager's response.</summary>
internal abstract class BrowserFrontEnd<TResponse> : IDeployFrontEnd<TResponse>
{
    public TerminalWriter Progress => TerminalWriter.Discard;

    protected DeployNotices Notices { get; private set; } = new();

    public Task ShowAsync(DeployNotices notices)
    {
        Notices = Notices.Add(notices);
        return Task.CompletedTask;
    }

    public abstract Task<TResponse> SubmitAsync(DeployRequest request, CancellationToken stop);
}

internal sealed class BrowserPreview : BrowserFrontEnd<StackPreview>
{
    public override async Task<StackPreview> SubmitAsync(DeployRequest request, CancellationToken stop)
    {
        var preview = await request.PreviewAsync([("ask", "1")], stop);
        return preview with
        {
            Warnings = [.. Notices.Warnings, .. preview.Warnings],
            Plan = preview.Plan! with { Mounts = [.. Notices.Lines, .. preview.Plan.Mounts] },
        };
    }
}

/// <param name="accepted">The losses to which the user has consented.</param>
internal sealed class BrowserDeploy(IReadOnlyList<string> accepted) : BrowserFrontEnd<StackReply>
{
    public override async Task<StackReply> SubmitAsync(DeployRequest request, CancellationToken stop)
    {
        var path = EngineClient.Query(request.Path, [("ask", "1"), .. accepted.Select(loss => ("accept", (string?)loss))]);
        var reply = await request.SendAsync(() => path, stop);
        return reply with { Warnings = [.. Notices.Warnings, .. reply.Warnings] };
    }
}
