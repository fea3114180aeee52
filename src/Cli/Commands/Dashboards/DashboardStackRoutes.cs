using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Dashboard;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>The dashboard's routes for stack files: the file of a stack that runs, the changes of another file, and its deploy.</summary>
internal sealed class DashboardStackRoutes(Invocation call)
{
    internal void Map(DashboardRoutes routes)
    {
        routes.Map("GET /own/stacks/{name}/file", SendFileAsync);
        routes.Map("POST /own/stacks/{name}/preview", async request =>
        {
            var variables = ReadVariables(request);
            var preview = await DeployAsync(request, variables, new BrowserPreview());
            await request.ReplyAsync(
                preview with { Warnings = [.. preview.Warnings, .. variables.ListPending().Select(DescribePending)] });
        });
        routes.Map("PUT /own/stacks/{name}", async request =>
            await request.ReplyAsync(await DeployAsync(request, ReadVariables(request), new BrowserDeploy(request.Queries("accept")))));
    }

    private static string DescribePending(string name) =>
        $"This file does not use the stored variable {name}. Its change takes effect with the next deploy of the project's own files.";

    private StoredVariables ReadVariables(ApiRequest request) => new(call.Client, request.Argument("name"), request.Stop);

    private async Task SendFileAsync(ApiRequest request)
    {
        var name = request.Argument("name");
        var spec = await call.Client.GetAsync<StackSpec>($"/orch/stacks/{EngineClient.Name(name)}", request.Stop);
        var networks = await call.Client.GetAsync<IReadOnlyList<Network>>("/networks", request.Stop);
        var names = networks.ToDictionary(n => n.Id.Value, n => n.Name, StringComparer.Ordinal);
        var file = EditorFile.Write(spec, name, ReadVariables(request).Stored, names.GetValueOrDefault);
        request.Http.Response.ContentType = "application/yaml; charset=utf-8";
        await request.Http.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(file), request.Stop);
    }

    private async Task<T> DeployAsync<T>(ApiRequest request, StoredVariables variables, BrowserFrontEnd<T> browser)
    {
        var options = new DeployOptions
        {
            Tags = new("changed"), SendsCredentials = request.Query("auth") == "1", Prune = request.Query("prune") == "1",
            IsDryRun = browser is BrowserPreview, Detach = true,
        };
        try
        {
            var stack = StackDeploy.Name(request.Argument("name"));
            if (options.SendsCredentials && call.Client.ActingToken is not null)
                throw new ApiException(403, "the registry logins on the dashboard's host are not this user's: deploy with \"orch stack deploy\"");
            using var text = new MemoryStream();
            await request.Http.Request.Body.CopyToAsync(text, request.Stop);
            var (project, notices) = await PastedProject.ReadAsync(call, stack, text.ToArray(), variables, request.Stop);
            await browser.ShowAsync(notices);
            return await DeployPipeline.RunAsync(call, project, options, browser, request.Stop);
        }
        catch (CommandException wrong)
        {
            throw new ApiException(StatusCodes.Status400BadRequest, wrong.Message, inner: wrong);
        }
    }
}
