using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.Build;

/// <summary>Builds one stage, instruction by instruction.</summary>
internal sealed class StageBuild(BuildSession session, Stage stage, BuildStages stages, StageLog log)
{
    private StageState state = StageState.Scratch;
    private bool hasOwnCmd;

    internal async Task<StageState> BuildAsync(CancellationToken stop)
    {
        log.Announce(stage.From);
        await AtAsync(stage.From, () => FromAsync(stop));
        foreach (var step in stage.Steps)
        {
            log.Announce(step);
            await AtAsync(step, () => StepAsync(step, stop));
        }
        return state;
    }

    private async Task AtAsync(Instruction instruction, Func<Task> act)
    {
        string id;
        try
        {
            await act();
            id = instruction.Keyword == "FROM" && state.Layers.IsEmpty && state.History.IsEmpty ? "" : IdNow();
        }
        catch (FormatException e)
        {
            throw Failed(instruction, ImageFault.Invalid, $"{session.LocationOf(instruction)}: {e.Message}", e);
        }
        catch (Exception e) when (e is InvalidContainerException or RuntimeException or IOException)
        {
            // The container of a RUN cannot start, or the disk is full.
            throw Failed(instruction, ImageFault.Invalid, $"{e.Message}\n{session.LocationOf(instruction)}: {instruction.Text}", e);
        }
        catch (ImageException e)
        {
            // The message itself comes first and stays as it is, because scripts look for it.
            var location = session.LocationOf(instruction);
            throw Failed(instruction, e.Fault, e.Location == location ? e.Message : $"{e.Message}\n{location}: {instruction.Text}", e);
        }
        catch (OperationCanceledException)
        {
            log.End(BuildSteps.Cancelled);
            throw;
        }
        log.End();
        log.Write($" ---> {id}\n");
    }

    private ImageException Failed(Instruction instruction, ImageFault fault, string message, Exception cause)
    {
        log.End(message, instruction);
        return new(fault, message, cause) { Location = session.LocationOf(instruction), ExitCode = (cause as ImageException)?.ExitCode };
    }

    private async Task FromAsync(CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        var written = InstructionWords.Split(stage.From.Rest)[0];
        var name = InstructionWords.Expand(written, stage.From.Escape, session.GlobalVariables);
        if (name.Length == 0)
            throw new FormatException($"base name ({written}) should not be blank");
        var platform = stage.From.Flag("platform") is { } flag
            ? Platforms.ParseLinux(InstructionWords.Expand(flag, stage.From.Escape, session.GlobalVariables))
            : session.Target;
        if (session.Folders.ContainsKey(name))
        {
            state = StageState.Scratch.On(platform);
            await StepAsync(DockerfileParser.ParseTriggers([$"COPY --from={name} / /"], stage.From.Line)[0], stop);
        }
        else
        {
            state = await stages.FindAsync(name, stage, stage.From, platform);
        }

        if (session.Request.IsClassic)
            state = state with { Args = state.Args.Clear() };
        var triggers = state.Config.OnBuild ?? [];
        // As with BuildKit, every image has the variable PATH.
        var env = !EnvironmentList.ByName(state.Config.Env ?? []).ContainsKey("PATH")
            ? [$"PATH={SearchPath.Default}", .. state.Config.Env ?? []]
            : state.Config.Env;
        state = state with { Config = state.Config with { OnBuild = null, Env = env } };
        if (triggers.IsEmpty)
            return;
        log.Write($"# Executing {triggers.Length} build trigger{(triggers.Length == 1 ? "" : "s")}\n");
        foreach (var trigger in DockerfileParser.ParseTriggers(triggers, stage.From.Line))
            await StepAsync(trigger, stop);
    }

    private async Task StepAsync(Instruction step, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        var variables = session.Variables.With(state.CreateLookup());
        var prepared = step.Keyword switch
        {
            "RUN" when session.Request.IsClassic && step.Exec is { IsEmpty: true } => new(state.Config, NoOp(step)),
            "RUN" => await new RunStep(session, stage, stages, log).PrepareAsync(step, state, variables, stop),
            "COPY" or "ADD" => await new CopyStep(session, stage, stages).PrepareAsync(step, state, variables, stop),
            "WORKDIR" => Workdir(step, variables, stop),
            "VOLUME" when session.Request.IsClassic => Volume(step, variables, stop),
            "ARG" => Declare(step),
            "MAINTAINER" => new(state.Config, NoOp(step)) { Author = step.Rest, Reads = [step.Rest] },
            "LABEL" or "EXPOSE" when session.Request.IsClassic => new(
                ConfigChanges.Apply(state.Config, step, variables), NoOp(step with { Text = ConfigChanges.Canonical(step, variables) })),
            _ => new(ConfigChanges.Apply(state.Config, step, variables, hasOwnCmd), NoOp(step)),
        };
        hasOwnCmd |= step.Keyword == "CMD";
        if (step.Keyword == "ENV" && !state.Args.IsEmpty)
            state = state with { Args = state.Args.RemoveRange(KeyValues.Read(step, variables).Select(pair => pair.Key)) };
        await FinishAsync(step, prepared, stop);
    }

    private PreparedStep Declare(Instruction step)
    {
        // A later word of the instruction sees the earlier ones.
        var env = EnvironmentList.ByName(state.Config.Env ?? []);
        var variables = session.Variables.With(name => state.Args.GetValueOrDefault(name) ?? env.GetValueOrDefault(name));
        foreach (var (name, value) in BuildArguments.Declared(step, variables))
        {
            if (session.Request.IsClassic && env.ContainsKey(name))
                continue;
            if ((session.Request.BuildArgs.GetValueOrDefault(name) ?? value ?? session.Globals.GetValueOrDefault(name)) is { } given)
                state = state with { Args = state.Args.SetItem(name, given) };
        }
        return new(state.Config, NoOp(step));
    }

    /// <summary>Creates the directory for the user that later steps run as.</summary>
    private PreparedStep Workdir(Instruction step, BuildVariables variables, CancellationToken stop)
    {
        var config = ConfigChanges.Apply(state.Config, step, variables);
        var owner = string.IsNullOrEmpty(config.User) ? (0, 0) : ImageAccounts.User(session.View(state), config.User);
        return Folders(step, config, [config.WorkingDir!], owner, stop);
    }

    /// <summary>Creates the directories, because later RUN steps may write to them.</summary>
    private PreparedStep Volume(Instruction step, BuildVariables variables, CancellationToken stop)
    {
        var config = ConfigChanges.Apply(state.Config, step, variables);
        var view = session.View(state);
        var added = (config.Volumes?.Keys ?? []).Where(path => state.Config.Volumes?.ContainsKey(path) != true);
        if (added.FirstOrDefault(path => view.Find(path) is { Status.Kind: FileKind.Regular }) is { } file)
            throw new FormatException($"cannot make the volume {file}: file exists, and a volume must be a directory");
        return Folders(step, config, [.. (config.Volumes?.Keys ?? []).Where(path => view.Find(path) is null)], (0, 0), stop);
    }

    private PreparedStep Folders(Instruction step, ImageConfig config, ImmutableArray<string> paths, (uint Uid, uint Gid) owner,
        CancellationToken stop) => new(config, NoOp(step))
    {
        Reads = [string.Create(CultureInfo.InvariantCulture, $"{owner.Uid}:{owner.Gid}"), .. paths],
        Make = () => Task.Run(
            async () =>
            {
                var view = session.View(state);
                var now = session.Content.Now.ToUnixTimeSeconds();
                var items = paths.SelectMany(path => CopySelection.ForDirectory(view, path, step.Keyword, owner, now))
                    .DistinctBy(i => i.Entry.Name).ToImmutableArray();
                return items.IsEmpty ? null : await session.LayerAsync(to => CopyLayer.Write(items, to, stop, session.Dated), stop);
            },
            stop),
    };

    /// <summary>Takes the step's result from the cache or creates it, and updates the state.</summary>
    private async Task FinishAsync(Instruction step, PreparedStep prepared, CancellationToken stop)
    {
        var keys = StepKeys.Create(session.Request.Scoped(state.Key), step.Keyword, prepared, session.Latest);
        var resultKey = keys.Result;
        var cached = session.Request.SkipsCache(stage) ? null : Usable(resultKey) ?? await ImportedAsync(resultKey, stop);
        if (cached is not null)
            log.UseCache();
        else
            cached = await MakeOnceAsync(resultKey, prepared.Make);
        session.Results[resultKey] = cached;
        var layer = cached.Layer;
        var created = session.Dated(cached.Created);
        state = state with
        {
            Key = keys.After(cached.DiffId),
            Source = session.Request.IsForDeploy ? SourceAfter(step, prepared) : "",
            Config = prepared.Config,
            Author = prepared.Author ?? state.Author,
            Created = created,
            Layers = layer is { } made ? state.Layers.Add(made) : state.Layers,
            History = state.History.Add(new()
            {
                Created = created, CreatedBy = prepared.CreatedBy, EmptyLayer = layer is null ? true : null,
                Step = session.NamesSteps ? resultKey : null,
            }),
        };
    }

    private string SourceAfter(Instruction step, PreparedStep prepared) => BuildCache.Key(
        state.Source,
        [
            step.Text, .. step.Documents.Select(document => document.Content), $"{state.Platform}", .. prepared.Sources,
            .. state.Args.Where(arg => !BuildArguments.IsProxy(arg.Key)).Select(arg => $"{arg.Key}={arg.Value}"),
            ImageJson.ImageConfig.WriteText(prepared.Config),
        ]);

    /// <summary>Makes the result, or waits for it if another stage makes the same one.</summary>
    private async Task<CachedStep> MakeOnceAsync(string key, Func<Task<BuiltLayer?>>? make)
    {
        var mine = new Lazy<Task<CachedStep>>(() => MakeAsync(key, make));
        var making = session.RunningSteps.GetOrAdd(key, mine);
        var made = await making.Value;
        if (making != mine)
            log.UseCache();
        return made;
    }

    private async Task<CachedStep> MakeAsync(string key, Func<Task<BuiltLayer?>>? make)
    {
        var layer = make is null ? null : await make();
        var step = new CachedStep
        {
            Created = session.Content.Now, DiffId = layer?.DiffId, Blob = layer?.Blob.Digest, Size = layer?.Blob.Size ?? 0,
            IsForPreviews = session.Request.IsForPreviews,
        };
        session.Storage.Cache.Put(key, step);
        return step;
    }

    /// <summary>Takes the result from a cache of <c>--cache-from</c>.</summary>
    private async Task<CachedStep?> ImportedAsync(string key, CancellationToken stop)
    {
        if (await session.Imported.FindAsync(key, stop) is not { } step)
            return null;
        session.Storage.Cache.Put(key, step);
        return step;
    }

    private CachedStep? Usable(string key)
    {
        if (session.Storage.Cache.Find(key) is not { } step)
            return null;
        if (step.DiffId is null)
            return step;
        session.Scope.Add(step.DiffId);
        session.Scope.Add(step.Blob!);
        return session.Content.Blobs.Has(step.Blob!) && session.Content.Layers.Has(step.DiffId) ? step : null;
    }

    /// <exception cref="FormatException">The config is longer than a pull accepts.</exception>
    private string IdNow()
    {
        var config = ImageJson.ImageDocument.Write(state.ToDocument());
        return config.Length <= RegistryResponseReader.MaxDocumentBytes
            ? ImageIds.Short(Digests.Compute(SHA256.HashData(config)))
            : throw new FormatException(InputFile.TooLong("the image's config with its history", RegistryResponseReader.MaxDocumentBytes));
    }

    private string NoOp(Instruction step) => $"{string.Join(' ', ConfigChanges.ShellOf(state.Config))} #(nop) {step.Text}";
}
