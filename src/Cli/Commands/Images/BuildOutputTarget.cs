using Orchestrator.Cli.Commands.Files;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>The output that <c>orch build --output</c> writes besides or instead of an image of the daemon.</summary>
/// <param name="Type">
/// <c>image</c>, <c>local</c> (the files in a folder), <c>tar</c> (the files as an archive), <c>docker</c> or <c>oci</c> (the image as an
/// archive).
/// </param>
/// <param name="Destination">Null: standard output.</param>
internal sealed record BuildOutputTarget(string Type, string? Destination)
{
    internal const string Words = "Output destination (format: \"type=local,dest=path\"; types: image, local, tar, docker, oci)";

    /// <summary>Whether the image itself is wanted. If not, it is deleted after the files were written, unless it has a name.</summary>
    internal bool KeepsImage => Type == "image";

    /// <summary>A name for the image, as with <c>--tag</c>.</summary>
    internal string? Name { get; init; }

    internal static BuildOutputTarget Parse(string text)
    {
        if (!text.Contains('=', StringComparison.Ordinal))
            return text == "-" ? new("tar", null) : new("local", text);
        var fields = new FlagFields("--output", text);
        var (type, destination, name) = (fields.Get("type"), fields.Get("dest"), fields.Get("name"));
        if (fields.Get("push") is "true" or "1" || type == "registry")
            fields.Fail("a build does not push: run orch push afterwards");
        else if (type is not ("image" or "local" or "tar" or "docker" or "oci"))
            fields.Fail($"unknown type '{type}' (image, local, tar, docker or oci)");
        if (type == "local" && destination is null or "" or "-")
            fields.Fail("dest is required for type local");
        fields.Check();
        return new(type!, destination is "" or "-" ? null : destination) { Name = name };
    }

    internal async Task WriteAsync(Invocation call, string image, IReadOnlyList<string> tags, CancellationToken stop)
    {
        if (Type is "docker" or "oci")
        {
            var names = string.Join('&', (tags.Count > 0 ? tags : [image]).Select(t => $"names={Uri.EscapeDataString(t)}"));
            await SavedArchive.WriteAsync(
                call, Destination, () => call.Client.OpenAsync(HttpMethod.Get, $"/images/get?{names}", null, stop), stop);
        }
        else if (Type != "image")
        {
            await FilesAsync(call, image, stop);
        }
    }

    /// <summary>Reads the files through a container that is never started.</summary>
    private async Task FilesAsync(Invocation call, string image, CancellationToken stop)
    {
        var container = await call.Client.SendAsync<ContainerCreateRequest, ContainerCreateReply>(
            HttpMethod.Post, "/containers/create", new ContainerCreateRequest { Image = image, Entrypoint = ["never"], Cmd = [] }, stop);
        try
        {
            Task<HttpResponseMessage> OpenAsync() =>
                call.Client.OpenAsync(HttpMethod.Get, $"/containers/{container.Id}/export?image=1", null, stop);
            if (Type == "tar")
            {
                await SavedArchive.WriteAsync(call, Destination, OpenAsync, stop);
                return;
            }
            var folder = Directory.CreateDirectory(Path.GetFullPath(Destination!, call.Shell.Folder)).FullName;
            using var response = await OpenAsync();
            await using var archive = await response.Content.ReadAsStreamAsync(stop);
            await Task.Run(() => CopyOut.Unpack(call.Shell.Files, archive, new(folder, null), stop), stop);
        }
        finally
        {
            await call.Client.SendAsync(HttpMethod.Delete, $"/containers/{container.Id}?force=1", CancellationToken.None);
        }
    }
}
