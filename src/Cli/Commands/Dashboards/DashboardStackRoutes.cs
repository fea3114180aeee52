using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Output;
using Orchestrator.Dashboard;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>The dashboard's routes for stacks: a stack's file, the outline, changes and deploy of a pasted one, and a stop.</summary>
internal sealed class DashboardStackRoutes(Invocation call)
{
    private const string ForeignLogins =
        "the registry logins on the dashboard's host are not this user's: deploy with \"orch stack deploy\"";

    internal void Map(DashboardRoutes routes)
    {
        routes.Map("GET /own/stacks/{name}/file", SendFileAsync);
        routes.Map("POST /own/outline", SendOutlineAsync);
        routes.Map("POST /own/stacks/{name}/preview", async request =>
        {
            var (dryRun, variables) = await DeployAsync(request, new BrowserDryRun(ReadConsent(request)));
            await request.ReplyAsync(
                dryRun with { Warnings = [.. dryRun.Warnings, .. variables.ListPending().Select(DescribePending)] });
        });
        routes.Map("PUT /own/stacks/{name}", async request =>
            await request.ReplyAsync((await DeployAsync(request, new BrowserDeploy(ReadConsent(request), request.Query("digest")))).Reply));
        routes.Map("POST /own/stacks/{name}/stop", async request =>
        {
            await StackStopCommands.StopAsync(call, request.Argument("name"), TerminalWriter.Discard, request.Stop);
            await request.ReplyAsync(StatusCodes.Status204NoContent);
        });
    }

    private static FormConsent ReadConsent(ApiRequest request) => new(request.Queries("accept"), request.Flag("force"));

    private static async Task<(byte[] Text, IReadOnlyList<string> Variables)> ReadPastedAsync(ApiRequest request)
    {
        var pasted = await request.StrictBodyAsync<PastedStack>();
        return (Encoding.UTF8.GetBytes(pasted.Text), pasted.Variables);
    }

    private static string DescribePending(string name) =>
        $"This file does not use the stored variable {name}. Its change takes effect with the next deploy of the project's own files.";

    private async Task SendFileAsync(ApiRequest request)
    {
        var name = request.Argument("name");
        var spec = await call.Client.GetAsync<StackSpec>($"/orch/stacks/{EngineClient.Name(name)}", request.Stop);
        var networks = await call.Client.GetAsync<IReadOnlyList<Network>>("/networks", request.Stop);
        var names = networks.ToDictionary(n => n.Id.Value, n => n.Name, StringComparer.Ordinal);
        var stored = new StoredVariables(call.Client, name, request.Stop).Stored;
        var file = stored.Inputs is { IsTextCurrent: true, Text: { } pasted }
            ? pasted
            : EditorFile.Write(spec, name, stored, names.GetValueOrDefault);
        request.Http.Response.ContentType = "application/yaml; charset=utf-8";
        await request.Http.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(file), request.Stop);
    }

    private async Task SendOutlineAsync(ApiRequest request)
    {
        var stack = request.Query("stack") is { Length: > 0 } name ? StackDeploy.Name(name) : null;
        var variables = stack is null ? null : new StoredVariables(call.Client, stack, request.Stop);
        await request.ReplyAsync(PastedProject.Outline(stack ?? "stack", (await ReadPastedAsync(request)).Text, variables));
    }

    private async Task<(T Reply, StoredVariables Variables)> DeployAsync<T>(ApiRequest request, BrowserFrontEnd<T> browser)
    {
        var (text, ofForm) = await ReadPastedAsync(request);
        var options = new DeployOptions
        {
            Tags = new("changed"), SendsCredentials = request.Query("auth") == "1", Prune = request.Query("prune") == "1",
            IsDryRun = browser is BrowserDryRun, Detach = true,
            Variables = ofForm.Count > 0 ? ofForm : null, Stamp = request.Query("stamp"),
        };
        var stack = StackDeploy.Name(request.Argument("name"));
        if (options.SendsCredentials && call.Client.ActingToken is not null)
            throw new ApiException(403, ForeignLogins);
        var variables = new StoredVariables(call.Client, stack, request.Stop) { OfForm = ofForm };
        var (project, notices) = await PastedProject.ReadAsync(call, stack, text, variables, request.Stop);
        await browser.ShowAsync(notices);
        return (await DeployPipeline.RunAsync(call, project, options, browser, request.Stop), variables);
    }
}
