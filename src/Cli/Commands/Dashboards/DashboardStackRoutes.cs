using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Commands.Stacks.Mounts;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Dashboard;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>
/// The dashboard's routes for stack files: the file of a stack that runs, the changes that another file would make, and its deploy. The
/// files are read as <c>orch stack deploy</c> reads them, but without this machine's files and variables, which are not the browser's.
/// </summary>
internal sealed class DashboardStackRoutes(Invocation call)
{
    /// <summary>The name of the text in locations such as <c>stack.yml:3:5</c>.</summary>
    private const string FileName = "stack.yml";

    internal void Map(DashboardRoutes routes)
    {
        routes.Map("GET /own/stacks/{name}/file", SendFileAsync);
        routes.Map("POST /own/stacks/{name}/preview", async request =>
        {
            var variables = ReadVariables(request);
            var preview = await SendToManagerAsync<StackPreview>(request, variables, HttpMethod.Post, "/preview?plan=1");
            preview = preview with { Warnings = [.. preview.Warnings, .. variables.ListPending().Select(DescribePending)] };
            await request.ReplyAsync(await ReleasedManagers.CompleteAsync(call.Client, preview, request.Stop));
        });
        routes.Map("PUT /own/stacks/{name}", async request =>
        {
            var query = request.Queries("accept").Aggregate("?steps=1&plan=1&ask=1", (all, key) => EngineClient.Query(all, ("accept", key)));
            await request.ReplyAsync(await SendToManagerAsync<StackReply>(request, ReadVariables(request), HttpMethod.Put, query));
        });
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

    /// <summary>Sends the stack that the browser's file describes to the manager.</summary>
    /// <param name="what">The end of the path, or its query.</param>
    private async Task<T> SendToManagerAsync<T>(ApiRequest request, StoredVariables variables, HttpMethod method, string what)
    {
        try
        {
            var stack = StackDeploy.Name(request.Argument("name"));
            if (request.Query("auth") == "1" && call.Client.ActingToken is not null)
                throw new ApiException(403, "the registry logins on the dashboard's host are not this user's: deploy with \"orch stack deploy\"");
            using var text = new MemoryStream();
            await request.Http.Request.Body.CopyToAsync(text, request.Stop);
            var deployed = await StackFiles.FetchAsync(call.Client, stack, request.Stop);
            var file = Read(text.ToArray(), variables, deployed);
            var images = new StackImages(call, "changed", request.Query("auth") == "1");
            var spec = await images.ResolveAsync(
                StackConversion.Convert(file, stack, request.Query("prune") == "1"), file, stack, request.Stop);
            spec = await new MountPreparer(call, file, stack, project: null).PrepareAsync(spec, new(file, stack, []), request.Stop);
            var credentials = await images.CredentialsAsync(spec, request.Stop);
            return await StackDeploy.WithLocationsAsync(file, stack, call.Client.SendAsync<StackSpec, T>(
                method, $"/orch/stacks/{EngineClient.Name(stack)}{what}", spec, request.Stop, credentials));
        }
        catch (CommandException wrong)
        {
            throw new ApiException(StatusCodes.Status400BadRequest, wrong.Message, inner: wrong);
        }
    }

    /// <exception cref="ApiException">Has every problem of the file, with its location.</exception>
    private static ComposeFile Read(byte[] text, StoredVariables variables, DeployedStack deployed)
    {
        var inputs = variables.AddTo(new() { Files = [new(FileName, text, null)], Folder = "/", Deployed = deployed });
        inputs = inputs with { ExpireAfter = PreviewDeploy.KeepLifetime(variables, deployed) };
        var result = ComposeReader.Read(inputs);
        var problems = result.Problems.Concat((result.File?.Services ?? []).Where(s => s.Build is not null)
            .Select(s => new Problem(s.Build!.At.ToString(),
                $"service {s.Name}: the dashboard cannot build images: build it with \"orch build\", and specify the image here")))
            .ToList();
        return problems.Count == 0 ? variables.WithUses(result.File!, inputs, files: []) : throw new ApiException(
            StatusCodes.Status400BadRequest,
            problems.Count == 1 ? "The file has a problem." : $"The file has {problems.Count} problems.",
            problems);
    }
}
