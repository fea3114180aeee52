using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes;

/// <summary>A stand-in for ssh that speaks the protocol of the root shell, and runs nothing of what it is sent.</summary>
internal static class FakeSsh
{
    /// <summary>Writes the program <c>ssh</c>, which appends its arguments to the file <c>logins</c> beside it.</summary>
    /// <param name="login">Runs first, with the variable <c>host</c>. <c>$1</c> is <c>-G</c> or the remote command.</param>
    /// <param name="respond">Prints the output for the variable <c>command</c>, whose input is in the file <c>$input</c>.</param>
    internal static void Write(string folder, string login, string respond) =>
        ScriptFile.Write($"{folder}/ssh", $$"""
            #!/bin/sh
            PATH=/usr/bin:/bin
            cd "${0%/*}"
            echo "$*" >>logins
            first=$1
            while [ "$1" != -- ]; do shift; done
            host=$2
            set -- "${3:-$first}"
            {{login}}
            marker=$(echo "$1" | grep -o 'orch-[0-9A-F]*:') input=input.$$
            echo "Welcome to $host."
            echo "$marker"
            while read -r size command; do
                head -c "$size" >"$input"
                {{respond}}
                echo "$marker$?"
            done
            """);
}
