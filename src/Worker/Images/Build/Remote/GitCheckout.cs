using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Remote;

/// <summary>Gets the files of a Git repository with the host's <c>git</c>.</summary>
internal static class GitCheckout
{
    private const int Sha256Digits = 64;

    /// <summary>For one command.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(60);

    /// <summary>Writes the files of one version into an empty folder, with the repository's submodules.</summary>
    /// <param name="checksum">The commit that it must be, or the beginning of its hash.</param>
    /// <exception cref="ImageException">The repository or the version cannot be had; the message has git's own words.</exception>
    /// <returns>The hash of the commit.</returns>
    internal static async Task<string> FetchAsync(
        RemoteSource source, string folder, string? checksum, bool keepHistory, CancellationToken stop)
    {
        checksum ??= source.Commit;
        var wanted = source.IsFetchedByCommit && source.Commit is { } commit
            ? commit
            : source.Reference.Length > 0 ? source.Reference : "HEAD";
        if (wanted.StartsWith('-') || source.Url.StartsWith('-') || source.Folder.Split('/').Contains(".."))
            throw ImageException.Invalid($"invalid Git reference: {source.ShownUrl}#{source.Reference}:{source.Folder}");
        async Task<string> GitAsync(params string[] arguments) => await RunAsync(source, folder, arguments, stop);
        string version;
        try
        {
            version = await InitAndFetchAsync(source, folder, wanted, [], stop);
        }
        catch (ImageException)
        {
            // Unlike a clone, a fetch does not take the hash function from the server.
            if (!await UsesSha256Async(source, folder, stop))
                throw;
            FileTree.Delete(Path.Combine(folder, ".git"));
            version = await InitAndFetchAsync(source, folder, wanted, ["--object-format=sha256"], stop);
        }

        await GitAsync("checkout", "--quiet", version);
        var head = (await GitAsync("rev-parse", "HEAD")).Trim();
        if (!string.IsNullOrEmpty(checksum) && !head.StartsWith(checksum, StringComparison.Ordinal))
            throw ImageException.Invalid($"{source.ShownUrl}#{source.Reference} is the commit {head}, but the checksum is {checksum}");
        if (source.HasSubmodules && File.Exists(Path.Combine(folder, ".gitmodules")))
            await GitAsync("submodule", "--quiet", "update", "--init", "--recursive", "--depth=1");
        if (source.HasLfsFiles)
            await GitLfs.PullAsync(source, folder, stop);
        if (!(source.KeepsHistory ?? keepHistory))
            FileTree.Delete(Path.Combine(folder, ".git"));
        return head;
    }

    /// <summary>The source's folder in the files of its repository. No link leads out of them.</summary>
    /// <exception cref="ImageException">There is no such folder.</exception>
    internal static string FindFolder(RemoteSource source, string root) =>
        new LayeredView([root]).Find(source.Folder) is { Status.Kind: FileKind.Directory } below
            ? below.HostPath
            : throw ImageException.Invalid($"{source.ShownUrl} has no folder {source.Folder}");

    /// <summary>The commit that a branch or tag leads to now, without fetching it.</summary>
    /// <param name="folder">Any folder that exists.</param>
    /// <exception cref="ImageException">The repository or the reference cannot be had.</exception>
    internal static async Task<string> CommitOfAsync(string url, string folder, CancellationToken stop)
    {
        if (RemoteSource.Parse(url) is not { IsGit: true } source || source.Url.StartsWith('-') || source.Reference.StartsWith('-'))
            throw ImageException.Invalid(
                $"'{url}' is not a Git repository: expected https://HOST/NAME.git#BRANCH:FOLDER, or git:// or ssh://");
        var reference = source.Reference.Length > 0 ? source.Reference : "HEAD";
        var found = await RunAsync(source, folder, ["ls-remote", source.Url, reference, $"{reference}^{{}}"], stop);
        return Find(found, reference) ?? throw ImageException.Invalid($"{source.ShownUrl} has no branch or tag {reference}");
    }

    /// <summary>Finds a reference in git's list, which also has all whose last part is the same. A branch comes before a tag.</summary>
    internal static string? Find(string listed, string reference)
    {
        var lines = listed.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(l => l.Split('\t')).Where(l => l.Length == 2).ToList();
        string[] names = [reference, $"refs/heads/{reference}", $"refs/tags/{reference}"];

        // An annotated tag is an object of its own. The list has its commit under the name with "^{}".
        return names.Select(name => (lines.Find(l => l[1] == $"{name}^{{}}") ?? lines.Find(l => l[1] == name))?[0])
            .FirstOrDefault(commit => commit is not null);
    }

    private static bool IsCommit(string reference) => reference.Length is >= 7 and <= 64 && reference.All(char.IsAsciiHexDigitLower);

    /// <summary>Makes the folder a repository with the wanted version, and returns the name under which it has that version.</summary>
    private static async Task<string> InitAndFetchAsync(
        RemoteSource source, string folder, string wanted, string[] initOptions, CancellationToken stop)
    {
        Task<string> GitAsync(params string[] arguments) => RunAsync(source, folder, arguments, stop);
        await GitAsync(["init", "--quiet", .. initOptions, "."]);
        await GitAsync("remote", "add", "origin", source.Url);
        try
        {
            await GitAsync("fetch", "--quiet", "--depth=1", "origin", wanted);
        }
        catch (ImageException) when (IsCommit(wanted))
        {
            // Some servers give a commit only as a part of a branch.
            await GitAsync("fetch", "--quiet", "--tags", "origin", "+refs/heads/*:refs/remotes/origin/*");
            return wanted;
        }
        catch (ImageException)
        {
            // Plain file servers cannot give a part of the history. If the reference does not exist, this fails, too.
            await GitAsync("fetch", "--quiet", "origin", wanted);
        }

        return "FETCH_HEAD";
    }

    private static async Task<bool> UsesSha256Async(RemoteSource source, string folder, CancellationToken stop)
    {
        try
        {
            return (await RunAsync(source, folder, ["ls-remote", source.Url], stop)).Split('\t', 2)[0].Length == Sha256Digits;
        }
        catch (ImageException)
        {
            return false; // the caller reports the failure of its fetch
        }
    }

    /// <summary>Runs git in the folder, and returns its output.</summary>
    /// <exception cref="ImageException">It has failed.</exception>
    internal static async Task<string> RunAsync(RemoteSource source, string folder, string[] arguments, CancellationToken stop)
    {
        var program = ChildEnvironment.FindProgram("git")
            ?? throw ImageException.Invalid("a Git repository needs the program git on this host: it is not in the daemon's PATH");
        var git = new ChildProcess([program, "-c", "core.hooksPath=/dev/null", "-c", "advice.detachedHead=false", .. arguments])
        {
            Folder = folder,
            KeepsOutput = true,
            // The host's own settings are not for builds, and nobody is there to answer questions. ssh still finds root's keys.
            Environment = new(ChildEnvironment.CreateWithProxies(), StringComparer.Ordinal)
            {
                ["HOME"] = "/dev/null", ["GIT_CONFIG_NOSYSTEM"] = "1", ["GIT_TERMINAL_PROMPT"] = "0",
                ["GIT_ALLOW_PROTOCOL"] = "http:https:git:ssh",
                ["GIT_SSH_COMMAND"] = "ssh -F /dev/null -o BatchMode=yes -o StrictHostKeyChecking=accept-new",
            },
        };
        if (source.Agent is { } agent)
            git.Environment["SSH_AUTH_SOCK"] = agent;
        try
        {
            var exit = await git.RunAsync(Timeout, TimeProvider.System, stop);
            return exit.IsTimedOut ? throw Failed($"it has not ended within {Timeout.TotalMinutes:0} minutes")
                : exit.Code == 0 ? exit.Output : throw Failed(exit.Errors.Trim());
        }
        catch (IOException failure)
        {
            throw Failed(failure.Message);
        }

        ImageException Failed(string reason) => ImageException.Invalid($"git {arguments[0]} of {source.ShownUrl} failed: {reason}");
    }
}
