using Orchestrator.Cli.Compose.Parsing.Services;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Parses the top level of a stack file.</summary>
internal sealed class ComposeFileParser(ParserContext context)
{
    private readonly ProblemList problems = context.Problems;

    /// <summary>Services whose profiles are not enabled. They are checked but not deployed.</summary>
    private readonly HashSet<string> leftOut = new(StringComparer.Ordinal);

    private readonly ProfileFilter profiles = new(context);

    internal ComposeFile Read(MappingNode source)
    {
        var top = new MapReader(source, "", problems, context.Types);
        var version = top.TextOrNumber("version");
        var name = top.Text("name");
        var own = ExtensionParser.ReadStack(top);
        top.WarnOfIgnored("models", "orch runs containers only, and refuses a service that uses a model");

        var networks = top.Map("networks") is { } section ? ReadNetworks(section) : [];
        var volumes = top.Map("volumes") is { } kept ? ReadVolumes(kept) : [];
        var declared = (top.Take("volumes") as MappingNode)?.Entries.Select(e => e.Key).ToHashSet(StringComparer.Ordinal) ?? [];
        var payloads = new PayloadParser(context);
        var secrets = payloads.Read(top, "secrets", profiles.ListUnneeded(top, "secrets"));
        var configs = payloads.Read(top, "configs", profiles.ListUnneeded(top, "configs"));
        IReadOnlyList<ComposeService> services = [];
        DialectChoice? dialect = null;
        if (top.Map("services") is { } all)
        {
            dialect = ChooseDialect(all, own.Dialect, version);
            services = new JoinedNamespaces(ReadServices(all, declared, dialect, own.OnFailure), volumes, problems).Apply();
            CheckNetworks(services, networks);
            services = [.. services.Select(new MacAddressRule(networks, problems).Apply)];
            services = new PreStartJobs(context, services, volumes).Add();
            services = [.. services.Select(service => service with { Priority = service.Priority ?? own.Priority })];
            CountUses(services, volumes, networks, [.. secrets, .. configs]);
            services = MigrationDependencies.Add(new DependencyChecks(leftOut, problems).Check(services));
            PeerReferences.Check(services, leftOut, problems);
            services = AllowParser.Resolve(services, leftOut, problems);
            payloads.Check("secrets", "secret", services, s => s.Secrets, secrets);
            payloads.Check("configs", "config", services, s => s.Configs, configs);
            payloads.CheckEmpty("secrets", secrets, dialect?.Value);
            payloads.CheckEmpty("configs", configs, dialect?.Value);
            services = [.. services.Select(new PayloadModes(secrets, configs, context.Inputs.Deployed, problems).Apply)];
        }
        else if (top.LocationOf("services") is null)
        {
            if (source.Entries.FirstOrDefault(
                e => e.Value is MappingNode map && (map.Find("image") ?? map.Find("build")) is not null) is { } bare)
            {
                problems.Add(bare.At, $"'{bare.Key}' looks like a service, but the file has no key 'services': write 'services:' at the top of the file and indent the rest below it");
                return new ComposeFile { Source = source };
            }

            problems.Add(source.At, "the file has no key 'services'");
        }
        top.Close();
        WarnOfIgnored(source);
        return new ComposeFile
        {
            Name = name, Services = services, Networks = networks, Volumes = volumes, Secrets = secrets, Configs = configs, Source = source,
            OnFailure = own.OnFailure, IsProtected = own.IsProtected, VolumeDefaults = own.Volumes, Paths = context.Paths.All,
            Dialect = dialect, PinsImages = own.PinsImages, Disabled = [.. leftOut.Order(StringComparer.Ordinal)],
        };
    }

    private DialectChoice? ChooseDialect(MapReader section, Dialect? stated, string? version)
    {
        if (context.Inputs.Deployed is not { } stack)
            return null;
        var enabled = section.ListNamed().Where(entry => entry.Value is MappingNode)
            .Select(entry => section.Nested((MappingNode)entry.Value, entry.Key)).Where(profiles.IsEnabled);
        return DialectRule.Choose(stated, stack, [.. enabled], version);
    }

    private List<ComposeService> ReadServices(
        MapReader section, HashSet<string> volumes, DialectChoice? dialect, DeployFailureAction? onFailure)
    {
        var services = new List<ComposeService>();
        var parser = new ServiceParser(context, volumes);
        var names = section.Entries.Select(entry => entry.Key).ToHashSet(StringComparer.Ordinal);
        var deploying = dialect is null
            ? null
            : new ComposeKeyParser(parser, context.Inputs.Deployed!, dialect.Value, names) { OnFailure = onFailure };
        foreach (var entry in section.ListNamed())
        {
            if (!ComposeNames.IsValid(entry.Key))
                problems.Add(entry.At,
                    $"'{entry.Key}' is not a valid service name: use letters, digits, '.', '_' and '-', beginning with a letter or digit");
            if (entry.Value is MappingNode body)
            {
                var reader = section.Nested(body, entry.Key);
                if (profiles.IsEnabled(reader))
                    services.Add(deploying?.Read(section, body, entry) ?? parser.Read(reader, entry));
                else
                    leftOut.Add(parser.Check(section, body.Without("env_file", "label_file"), entry));
            }
            else
            {
                problems.Add(entry.Value.At, $"services.{entry.Key} must be a mapping, not {entry.Value.Kind}");
            }
        }
        if (services.Count == 0 && !problems.Any)
            problems.Add(section.At, leftOut.Count == 0
                ? "the file has no service"
                : "every service in the file has profiles, and --profile or COMPOSE_PROFILES enables none of them");
        return services;
    }

    private List<ComposeNetwork> ReadNetworks(MapReader section)
    {
        var networks = new List<ComposeNetwork>();
        foreach (var entry in section.ListNamed())
        {
            if (!ComposeNames.IsValid(entry.Key))
                problems.Add(entry.At,
                    $"'{entry.Key}' is not a valid network name: use letters, digits, '.', '_' and '-', beginning with a letter or digit");
            switch (entry.Value)
            {
                case MappingNode body:
                    networks.Add(NetworkParser.Read(section.Nested(body, entry.Key), entry));
                    break;
                case ScalarNode { IsNull: true }:
                    networks.Add(new ComposeNetwork { Key = entry.Key, At = entry.At });
                    break;
                default:
                    problems.Add(entry.Value.At, $"networks.{entry.Key} must be a mapping, not {entry.Value.Kind}");
                    break;
            }
        }
        return networks;
    }

    private List<ComposeVolume> ReadVolumes(MapReader section)
    {
        var volumes = new List<ComposeVolume>();
        foreach (var entry in section.ListNamed())
        {
            if (!ComposeNames.IsValid(entry.Key))
                problems.Add(entry.At,
                    $"'{entry.Key}' is not a valid volume name: use letters, digits, '.', '_' and '-', beginning with a letter or digit");
            if (entry.Value is MappingNode body)
                volumes.Add(VolumeParser.Read(section.Nested(body, entry.Key), entry));
            else if (entry.Value is ScalarNode { IsNull: true })
                volumes.Add(new ComposeVolume { Key = entry.Key, At = entry.At });
            else
                problems.Add(entry.Value.At, $"volumes.{entry.Key} must be a mapping, not {entry.Value.Kind}");
        }

        return volumes;
    }

    /// <summary>Counts the names of the objects that services use, and the labels and options that each mount repeats.</summary>
    private void CountUses(
        IReadOnlyList<ComposeService> services, List<ComposeVolume> volumes, List<ComposeNetwork> networks, List<ComposePayload> payloads)
    {
        var names = networks.Select(n => (n.Key, n.Name)).Concat(payloads.Select(p => (p.Key, p.Name))).ToLookup(n => n.Key, n => n.Name);
        var byKey = volumes.ToLookup(v => v.Key);
        foreach (var service in services)
        {
            context.Budget.At = service.At;
            var used = service.Networks.Select(n => n.Network).Concat(service.Secrets.Concat(service.Configs).Select(r => r.Source));
            foreach (var name in used.SelectMany(key => names[key]))
                context.Budget.Count(name);
            foreach (var volume in service.Container.Mounts.SelectMany(m => byKey[m.Source ?? ""]))
            {
                context.Budget.Count(volume.Name + volume.Driver);
                foreach (var (key, value) in volume.Labels.Concat(volume.DriverOpts))
                    context.Budget.Count(1, key.Length + value.Length);
                foreach (var (label, setting) in volume.Settings)
                    context.Budget.Count(1, label.Length + setting.Text.Length);
            }
        }
    }

    private void CheckNetworks(IReadOnlyList<ComposeService> services, IReadOnlyList<ComposeNetwork> networks)
    {
        var known = networks.Select(n => n.Key).Append("default").ToHashSet(StringComparer.Ordinal);
        foreach (var service in services)
        {
            foreach (var attachment in service.Networks.Where(a => !known.Contains(a.Network)))
            {
                var hint = problems.Suggest(attachment.Network, known);
                problems.Add(attachment.At,
                    $"services.{service.Name} joins the network '{attachment.Network}', which the file does not declare{hint}");
            }
        }
    }

    /// <summary>Warns in Docker's own words, once for the whole file (docker/cli, cli/command/stack/loader).</summary>
    private void WarnOfIgnored(MappingNode source)
    {
        if (source.Find("services")?.Value is not MappingNode services)
            return;
        var used = services.Entries.Select(e => e.Value).OfType<MappingNode>()
            .SelectMany(s => s.Entries.Select(e => e.Key)).ToHashSet(StringComparer.Ordinal);
        string[] ignored = [.. IgnoredKeys.Unsupported.Where(used.Contains).Union(problems.Ignored).Order(StringComparer.Ordinal)];
        if (ignored.Length > 0)
            problems.Warn($"Ignoring unsupported options: {string.Join(", ", ignored)}");
    }
}
