using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary>Creates a container, and pulls its image first if needed.</summary>
internal static class ContainerCreateFlow
{
    /// <summary>Returns the container's id. Warnings go to stderr.</summary>
    internal static async Task<string> CreateAsync(this Invocation call, ContainerRequest request, CancellationToken stop)
    {
        // Opened first, so that an existing file prevents the container.
        await using var idFile = request.CidFile is { } file ? new FileStream(file, FileMode.CreateNew, FileAccess.Write) : null;
        string? id = null;
        try
        {
            if (call.Client.Address is not { Ssh: null, Tcp: null or { Host: "localhost" or "127.0.0.1" or "::1" } })
                await call.WarnAsync([.. RemoteBindPlan.Find(request.Body.HostConfig ?? new(), call.Shell.Folder, call.Shell.Home)]);
            if (request.Pull == "always")
                await PullAsync(call, request, stop);
            var reply = await SendAsync(call, request, stop);
            id = reply.Id;
            foreach (var warning in reply.Warnings)
                await call.Shell.Error.WriteLineAsync($"WARNING: {warning}");
            if (idFile is not null)
                await idFile.WriteAsync(System.Text.Encoding.ASCII.GetBytes(id), stop);
            return id;
        }
        finally
        {
            if (id is null && request.CidFile is { } unused)
                File.Delete(unused);
        }
    }

    private static async Task<ContainerCreateReply> SendAsync(Invocation call, ContainerRequest request, CancellationToken stop)
    {
        var path = EngineClient.Query("/containers/create", ("name", request.Name), ("platform", request.Platform));
        try
        {
            return await call.Client.SendAsync<ContainerCreateRequest, ContainerCreateReply>(HttpMethod.Post, path, request.Body, stop);
        }
        catch (EngineException e) when (e.IsImageNotFound && request.Pull == "missing")
        {
            if (!request.Quiet)
                await call.Shell.Error.WriteLineAsync($"Unable to find image '{request.Body.Image}' locally");
            await PullAsync(call, request, stop);
            return await call.Client.SendAsync<ContainerCreateRequest, ContainerCreateReply>(HttpMethod.Post, path, request.Body, stop);
        }
    }

    private static Task PullAsync(Invocation call, ContainerRequest request, CancellationToken stop) =>
        TransferCommands.PullAsync(
            call, request.Body.Image, allTags: false, request.Platform, request.Quiet ? TerminalWriter.Discard : call.Shell.Error, stop);
}
