using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Explains a login that a database refuses because <c>--data-from</c> has given it the passwords of another stack.</summary>
internal static class RefusedLoginPlan
{
    /// <summary>In the words of PostgreSQL and MongoDB, MySQL and MariaDB, SQL Server, and RabbitMQ.</summary>
    private static readonly string[] Refusals =
        ["authentication failed", "Access denied for user", "Login failed for user", "Login was refused"];

    internal static bool IsRefusal(string line) => Refusals.Any(words => line.Contains(words, StringComparison.OrdinalIgnoreCase));

    /// <summary>Empty if no volume of the services was filled from another stack.</summary>
    /// <param name="services">Those of the stack.</param>
    internal static List<string> Describe(string stack, IReadOnlyList<Service> services, IEnumerable<OwnedVolume> volumes)
    {
        var filled = volumes.Where(volume => volume.Origin.FilledFrom is not null)
            .Where(volume => services.Any(service => Uses(service, volume))).ToList();
        if (filled.Count == 0)
            return [];
        var sources = string.Join(", ", filled.Select(volume => volume.Origin.FilledFrom));
        var cause = $"A login was refused. The data of {stack} came from another stack ({sources}), with the passwords of that stack.";
        List<string> commands =
        [
            .. services.Where(service => filled.Exists(volume => Uses(service, volume)))
                .Select(service => FindPostgresCommand(service.Spec)).OfType<string>(),
        ];
        return commands.Count == 0
            ? [cause, $"Deploy {stack} with those passwords, or change them in the database with \"orch exec\" and deploy again."]
            : [cause, $"Give the database the password of {stack} with this command, and deploy again:", .. commands];
    }

    private static bool Uses(Service service, OwnedVolume volume) => volume.Services.Contains(service.Id);

    /// <summary>
    /// The official image trusts its local socket. Its clients may have the same variables, but mount no data directory. The
    /// container's shell reads the password, so it is not printed, and psql quotes it.
    /// </summary>
    private static string? FindPostgresCommand(ServiceSpec spec)
    {
        var names = (spec.TaskTemplate.ContainerSpec?.Env ?? []).Select(variable => variable.Split('=')[0]).ToList();
        var isServer = spec.TaskTemplate.ContainerSpec?.Mounts.Any(IsOfPostgres) == true || names.Contains("PGDATA");
        if (!isServer || Read("POSTGRES_PASSWORD") is not { } password)
            return null;
        var script = "echo \"ALTER USER CURRENT_USER PASSWORD :'new'\" | "
            + $"psql -U {Read("POSTGRES_USER") ?? "postgres"} -d postgres -v ON_ERROR_STOP=1 -v new={password}";
        return $"    orch exec {ShellQuoting.Quote(spec.Name)} sh -c {ShellQuoting.Quote(script)}";

        string? Read(string name) => name switch
        {
            _ when names.Contains(name) => $"\"${name}\"",
            _ when names.Contains($"{name}_FILE") => $"\"$(cat \"${name}_FILE\")\"",
            _ => null,
        };

        static bool IsOfPostgres(Mount mount) => mount.Target.StartsWith("/var/lib/postgresql", StringComparison.Ordinal);
    }
}
