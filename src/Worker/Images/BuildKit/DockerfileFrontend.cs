using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>Builds a Dockerfile for a client with a session: BuildKit's frontend <c>dockerfile.v0</c> on orch's own builder.</summary>
internal sealed class DockerfileFrontend(BuilderDependencies parts, ClientSessions sessions)
{
    private const string Name = "dockerfile.v0";

    /// <summary>Returns the image's ID, and puts the metadata for the client into the job's results.</summary>
    /// <exception cref="RpcException">The build failed. It says why, and the client can show the lines of the Dockerfile.</exception>
    internal async Task<string> RunAsync(BuildJob job, FrontendRequest request, CancellationToken stop)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, job.Ended);
        job.Frontend = request;
        try
        {
            return await BuildAsync(job, request, either.Token);
        }
        catch (ImageException e)
        {
            throw BuildFailures.Create(e.Message, job.Status, e);
        }
        catch (OperationCanceledException e) when (!stop.IsCancellationRequested)
        {
            throw new RpcException(RpcStatus.Cancelled, "the build was cancelled, or its client has closed the session", e);
        }
    }

    private async Task<string> BuildAsync(BuildJob job, FrontendRequest request, CancellationToken stop)
    {
        var solve = job.Request;
        // A Dockerfile may ask for another release of the frontend (# syntax=docker/dockerfile:1). orch's builder reads it all the same.
        if (request.Frontend != Name
            && !(request.Frontend == "gateway.v0" && request.Attributes.TryGetValue("source", out var source)
                && source.Contains("docker/dockerfile", StringComparison.Ordinal)))
            throw ImageException.Invalid(request.Frontend.Length == 0
                ? "orch builds Dockerfiles only, not BuildKit's own definitions"
                : $"unknown frontend {request.Frontend}: orch builds Dockerfiles");
        var attributes = SolveAttributes.Read(request.Attributes, LinkedBuilds.ImagesOf(request.Inputs), parts.Runner.Check);
        var outputs = SolveOutputs.Read(solve);
        var session = await sessions.FindAsync(solve.Session, stop);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, session.Ended);
        var folders = new ClientFolders(
            (folder, cancel) => attributes.SessionOf(folder) is { } other ? sessions.FindAsync(other, cancel) : Task.FromResult(session))
        {
            Key = session.Key,
            Context = attributes.ContextFolder,
            Dockerfile = attributes.DockerfileFolder,
            HasOwnDockerfile = attributes.HasOwnDockerfile,
            Named = attributes.Folders,
        };
        var client = new SessionClient(session, folders, job.Status)
        {
            HasPolicy = solve.PolicySession.Length > 0,
            Caches = new SessionCaches(session, manifest => job.Results["cache.manifest"] = manifest),
        };
        var id = await parts.Builds.BuildAsync(
            attributes.ToRequest(solve.Allowed) with
            {
                Client = client, Events = job.Status, Outputs = outputs.Outputs, CacheTo = outputs.Caches, Hold = job.Keep,
            },
            parts.Runner, NoProgress.Progress, either.Token);
        job.Results["containerimage.digest"] = job.Results["containerimage.config.digest"] = id;
        if (outputs.Outputs.SelectMany(o => o.Names).ToList() is { Count: > 0 } names)
            job.Results["image.name"] = string.Join(',', names);
        foreach (var name in outputs.Pushed)
            await PushAsync(job, client, name, either.Token);
        return id;
    }

    private async Task PushAsync(BuildJob job, SessionClient client, string name, CancellationToken stop)
    {
        var reference = ImageReference.Parse(name);
        var step = $"push {name}";
        await job.Status.RunAsync(step, $"pushing {reference.Familiar}", async () =>
        {
            var credentials = await client.CredentialsAsync(reference.Domain, stop);
            await parts.Images.Registries.PushAsync(
                reference.FamiliarRepository, reference.Tag ?? "latest", credentials, new TransferSteps(job.Status, step), stop);
        });
        if ((await parts.Images.InspectAsync(name, stop)).RepoDigests.FirstOrDefault(
            d => d.StartsWith(reference.FamiliarRepository + "@", StringComparison.Ordinal)) is { } pushed)
            job.Results["containerimage.digest"] = pushed[(pushed.IndexOf('@') + 1)..];
    }
}
