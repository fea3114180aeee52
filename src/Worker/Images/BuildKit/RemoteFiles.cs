using System.Collections.Concurrent;
using Google.Protobuf;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.BuildKit.Messages;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>Files of a Git repository or URL that a client reads before it builds: buildx looks there for a policy.</summary>
internal sealed class RemoteFiles(BuildService builds)
{
    private const string Prefix = "remote:";

    private readonly ConcurrentDictionary<(BuildJob Job, string Url), Lazy<Task<string>>> folders = new();

    internal static bool Has(string reference) => reference.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>A reference to what a definition fetches.</summary>
    /// <exception cref="RpcException">The definition does something else.</exception>
    internal static string Refer(Definition definition)
    {
        var operations = definition.Operations.Select(o => Operation.Parser.ParseFrom(o)).ToList();
        if (operations.Exists(o => o.Execute is not null)
            || operations.Select(o => o.Source).OfType<SourceOperation>().ToList() is not [var source])
            throw new RpcException(RpcStatus.InvalidArgument, "orch builds Dockerfiles only, not BuildKit's own definitions");
        var url = source.Identifier;
        if (source.Attributes.TryGetValue("git.fullurl", out var full))
            url = full + (url.IndexOf('#', StringComparison.Ordinal) is >= 0 and var at ? url[at..] : "");
        return Prefix + url;
    }

    internal async Task<StatResponse> StatAsync(BuildJob job, StatRequest request, CancellationToken stop)
    {
        var node = await FindAsync(job, request.Reference, request.Path, stop);
        var entry = HostEntries.Describe(node.HostPath, node.Path, node.Status);
        var name = ByteString.CopyFrom(FileNames.Bytes(Path.GetFileName(node.Path)));
        return new()
        {
            Stat = new() { Path = name, Mode = entry is null ? 0 : GoMode.Write(entry.Kind, entry.Mode), Size = node.Status.Size },
        };
    }

    internal async Task<ReadResponse> ReadAsync(BuildJob job, ReadRequest request, CancellationToken stop)
    {
        var node = await FindAsync(job, request.Reference, request.Path, stop);
        if (node.Status.Size > InputFile.MaxBytes)
            throw new RpcException(RpcStatus.InvalidArgument, InputFile.TooLong(request.Path, InputFile.MaxBytes));
        return node.Status.Kind == FileKind.Regular
            ? new() { Data = ByteString.CopyFrom(await File.ReadAllBytesAsync(node.HostPath, stop)) }
            : throw new RpcException(RpcStatus.InvalidArgument, $"{request.Path} is not a regular file");
    }

    /// <summary>Deletes what was fetched for a build.</summary>
    internal async Task ForgetAsync(BuildJob job)
    {
        foreach (var key in folders.Keys.Where(k => k.Job == job))
        {
            if (folders.TryRemove(key, out var fetched) && fetched.IsValueCreated)
                await BuildService.DeleteFetchedAsync(fetched.Value);
        }
    }

    private async Task<ViewNode> FindAsync(BuildJob job, string reference, string path, CancellationToken stop)
    {
        if (!Has(reference))
            throw new RpcException(RpcStatus.Unimplemented, "orch does not show the files of a build's result: write them with --output");
        var url = reference[Prefix.Length..];
        try
        {
            var folder = await folders.GetOrAdd((job, url), _ => new(() => builds.FetchAsync(url, job.Ended))).Value.WaitAsync(stop);
            return new LayeredView([folder]).Find(path) ?? throw new RpcException(RpcStatus.NotFound, $"{path}: no such file or directory");
        }
        catch (ImageException e)
        {
            throw new RpcException(RpcStatus.Unknown, e.Message, e);
        }
    }
}
