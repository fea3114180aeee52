using System.Collections.Immutable;
using Orchestrator.Files;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Remote;
using Orchestrator.Worker.Images.Build.Results;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>Copies files of the context, a stage, an image, the Dockerfile itself or another host into the stage.</summary>
internal sealed class CopyStep(BuildSession session, Stage stage, BuildStages stages)
{
    internal async Task<PreparedStep> PrepareAsync(Instruction step, StageState state, BuildVariables variables, CancellationToken stop)
    {
        var arguments = InstructionChecks.CopyArguments(step);
        string Expanded(string text) => InstructionWords.Expand(text, step.Escape, variables);
        var sources = ImmutableArray.CreateBuilder<CopySource>();
        var from = step.Flag("from") is { } name ? await stages.FilesOfAsync(name, stage, step) : session.Context;
        foreach (var argument in arguments[..^1])
            sources.Add(await SourceAsync(step, argument, Expanded, from.View, variables, stop));
        var image = session.View(state);
        var mode = step.Flag("chmod") is { } written ? Expanded(written) : null;
        var destination = Expanded(arguments[^1]);
        var excluded = string.Join('\n', step.FlagValues("exclude").Select(Expanded));
        (uint, uint)? owner = step.Flag("chown") is { } account ? ImageAccounts.Owner(image, Expanded(account)) : null;
        var request = new CopyArguments
        {
            Keyword = step.Keyword,
            Sources = sources.ToImmutable(),
            Destination = destination,
            WorkingDir = state.Config.WorkingDir ?? "/",
            Owner = owner ?? (step.Flag("from") is null ? (0, 0) : null),
            ArchiveOwner = owner,
            Now = session.Content.Now.ToUnixTimeSeconds(),
            Mode = mode is null ? null : ChmodParser.Parse(mode) ?? throw new FormatException(
                $"invalid --chmod={mode}: it should be octal, such as 0755, or symbolic, such as u+x"),
            Excluded = DockerIgnore.Parse(excluded, "--exclude"),
            KeepsParents = step.Switch("parents") ?? false,
            Replaces = step.Switch("link") ?? false,
            Stop = stop,
        };
        var items = new Lazy<ImmutableArray<CopyItem>>(() => CopySelection.Build(image, request));
        CopySummary Read() => CopySummary.Build(items.Value, stop);
        var memory = request.Sources.All(s => ReferenceEquals(s.From, session.Context.View)) ? session.Context.Copies : null;
        var key = Key(request, session.FilesOf(state).Key!, mode ?? "", excluded);
        var (hash, count, hasArchive) = await Task.Run(() => memory?.Find(key, Read) ?? Read(), stop);
        var source = !session.Request.IsForDeploy ? "" : from.Source ?? await Task.Run(() =>
        {
            // A numeric mode replaces that of the checkout, and downloaded files never had it.
            var umask = mode is [>= '0' and <= '7', ..] || !request.Sources.Any(s => ReferenceEquals(s.From, from.View))
                ? SourceDigest.UsualUmask
                : SourceDigest.UmaskOf(from.View, session.Request.DockerfilePath);
            CopySummary Compute()
            {
                if (step.Flag("from") is null)
                    RefusePointers(step, items.Value);
                return new(SourceDigest.Compute(items.Value, umask, stop), count, hasArchive);
            }

            return (memory?.Find(FormattableString.Invariant($"{key} {umask}"), Compute) ?? Compute()).Hash;
        }, stop);
        return new(
            state.Config,
            $"{string.Join(' ', ConfigChanges.ShellOf(state.Config))} #(nop) {step.Keyword} {(count == 1 ? "file" : "multi")}:{hash} in {destination} ")
        {
            Reads = hasArchive ? [hash, $"{owner}"] : [hash],
            Sources = [source],
            IsIndependent = !hasArchive, // the image's directories decide where an archive's files go
            Make = () => Task.Run(
                async () => count == 0
                    ? null
                    : await session.LayerAsync(to => CopyLayer.Write(items.Value, to, stop, session.Dated), stop), stop),
        };
    }

    /// <summary>A deploy would serve the pointer's text in place of the file.</summary>
    private static void RefusePointers(Instruction step, ImmutableArray<CopyItem> items)
    {
        foreach (var (entry, host, _) in items.Where(item => item.HostPath.Length > 0 && LfsPointer.HasSize(item.Entry.Size)))
        {
            using var content = FileOps.OpenForReading(host);
            if (LfsPointer.Matches(content))
            {
                throw ImageException.Invalid($"{step.Keyword} would write a Git LFS pointer to /{entry.Name}, in place of its file. "
                    + "Fetch it with \"git lfs install && git lfs pull\", or leave it out in .dockerignore");
            }
        }
    }

    /// <summary>Differs wherever other files would be written, or others of their attributes, if the sources are the same.</summary>
    private static string Key(CopyArguments request, string image, string mode, string excluded) => BuildCache.Key(
        image,
        [
            request.Keyword, request.Destination, request.WorkingDir, $"{request.Owner}", mode, excluded,
            $"{request.KeepsParents} {request.Replaces}", .. request.Sources.Select(s => $"{s.Unpacks} {s.Path}"),
        ]);

    /// <summary>Docker copies an archive with a rare compression as a file, so only <c>--unpack</c> unpacks it.</summary>
    private static CompressionKind? Unpacks(Instruction step, CompressionKind? usual) =>
        step.Switch("unpack") is { } asked ? asked ? CompressionKind.Compress : null : usual;

    private async Task<CopySource> SourceAsync(
        Instruction step, string argument, Func<string, string> expanded, LayeredView from, BuildVariables variables,
        CancellationToken stop)
    {
        if (step.Documents.FirstOrDefault(d => d.Word == argument) is { } document)
        {
            var folder = session.NewFolder("document");
            await File.WriteAllTextAsync(
                Path.Combine(folder, document.Name), document.Expands
                    ? InstructionWords.ExpandText(document.Content, step.Escape, variables)
                    : document.Content, stop);
            File.SetUnixFileMode(Path.Combine(folder, document.Name), (UnixFileMode)0x1a4);
            return new(new([folder]), document.Name) { IsLiteral = true };
        }
        var path = expanded(argument);
        if (step.Keyword != "ADD")
            return new(from, path);
        if (RemoteSource.Parse(path) is not { } remote)
            return new(from, path) { Unpacks = Unpacks(step, CompressionKind.Bzip2) };
        await session.Client.AllowAsync(path, stop);
        var downloadFolder = session.NewFolder("remote");
        var checksum = step.Flag("checksum") is { } sum ? expanded(sum) : null;
        if (remote.IsGit)
        {
            using var agent = await session.Client.AgentAsync("default", session.Folder, stop);
            var commit = await GitCheckout.FetchAsync(
                remote with { Agent = agent?.Address }, downloadFolder, checksum, step.Switch("keep-git-dir") ?? false, stop);
            session.Materials.Add(Material.OfCommit(path, commit));
            return new(new([downloadFolder]), remote.Folder.Length > 0 ? remote.Folder : ".");
        }
        var file = Path.Combine(downloadFolder, remote.FileName);
        await HttpDownload.FetchAsync(remote.Url, file, checksum, session.Content.Space, stop);
        session.Materials.Add(await Material.OfFileAsync(path, file, stop));
        return new(new([downloadFolder]), remote.FileName) { IsLiteral = true, Unpacks = Unpacks(step, null) };
    }
}
